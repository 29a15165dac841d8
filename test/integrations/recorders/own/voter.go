// The Go version of voter.py.
package main

import (
	"os"
	"syscall"

	"voter/rafttrace"
)

type object = rafttrace.Object

func main() {
	candidate, note := os.Args[1], os.Args[2]
	servers := []string{"s1", "s2", "s3"}

	other := rafttrace.Open(candidate, servers, object{"note": note})
	other.Record(object{"action": "Timeout"})
	other.Flush()

	trace := rafttrace.Open("s2", servers, nil)
	if trace.Restarted() {
		trace.Record(object{"action": "Restart", "state": object{"currentTerm": 1, "votedFor": nil}})
	}

	// At the end of each step: persist the state, record, flush, and then send messages.
	message := object{"type": "RequestVoteRequest", "source": candidate, "dest": "s2", "term": 1}
	trace.Record(object{"action": "HandleRequestVoteRequest", "message": message, "state": object{"votedFor": candidate}})
	trace.Flush()

	trace.Record(object{"note": "lost in the crash"})
	if rafttrace.On() && !trace.Restarted() {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	trace.Close()

	for range 2 {
		rafttrace.OpenIn(rafttrace.NewRun("a test"), "n:/_1", servers, nil).Close()
	}
}
