package labrpc

// These tests cover designs that the sample solution does not use. They compile only after
// `init --lab` has added the recorder to this package.

import (
	"bytes"
	"encoding/gob"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
)

type plain struct{ Term int }

type indexed struct{ Index, Term int }

type flat[Entry any] struct {
	log                                 []Entry
	lastIncludedIndex, lastIncludedTerm int
}

type outer struct{ log *nested }

type nested struct {
	tail_log    []plain
	snapLastIdx int
}

func TestLogLayouts(t *testing.T) {
	// Each log has three entries, from terms 1, 1, and 2. The first two have just been compacted.
	for name, raft := range map[string]any{
		"no dummy":                &flat[plain]{[]plain{{2}}, 2, 1},
		"dummy":                   &flat[plain]{[]plain{{1}, {2}}, 2, 1},
		"blank dummy":             &flat[plain]{[]plain{{0}, {2}}, 2, 1},
		"indexes and no dummy":    &flat[indexed]{[]indexed{{3, 2}}, 2, 1},
		"indexes and blank dummy": &flat[indexed]{[]indexed{{0, 0}, {3, 2}}, 2, 1},
		"indexes alone":           &struct{ logs []*indexed }{[]*indexed{{2, 1}, {3, 2}}},
		"nested struct":           &outer{&nested{[]plain{{1}, {2}}, 2}},
	} {
		s := &server{raft: reflect.ValueOf(raft).Elem(), run: t.TempDir()}
		s.last.log.lastIndex = 3
		if bounds, entries := s.readLog(); bounds != (logBounds{2, 1, 3, 2}) || entries.Len() != 1 {
			t.Errorf("%s: got %+v and %d entries, want {2 1 3 2} and 1 entry", name, bounds, entries.Len())
		}
	}
}

func TestLayoutIsSettledByTheFirstSnapshot(t *testing.T) {
	run := t.TempDir()
	first := &server{raft: reflect.ValueOf(&flat[plain]{nil, 2, 1}).Elem(), run: run}
	first.last.log.lastIndex = 2
	first.readLog()
	// On its own, this step looks like a compaction that leaves a dummy entry.
	second := &server{raft: reflect.ValueOf(&flat[plain]{[]plain{{1}}, 2, 1}).Elem(), run: run}
	second.last.log.lastIndex = 2
	if bounds, _ := second.readLog(); bounds.lastIndex != 3 {
		t.Errorf("the last index is %d, want 3", bounds.lastIndex)
	}
}

func TestIndexesMayCountFromTheSnapshot(t *testing.T) {
	type raft struct {
		currentTerm, votedFor, commitIndex, lastApplied int
		isLeader                                        bool
		log                                             []indexed
	}
	// Entry 3 is committed, and the first two have just been applied and compacted.
	log := []indexed{{2, 1}, {3, 1}}
	for _, rf := range []*raft{{1, -1, 3, 2, false, log}, {1, -1, 1, 0, false, log}} {
		s := &server{raft: reflect.ValueOf(rf).Elem(), run: t.TempDir()}
		s.last.commitIndex = 3
		if now, _ := s.readState(); now.commitIndex != 3 || now.lastApplied != 2 {
			t.Errorf("%+v: got %+v, want commitIndex 3 and lastApplied 2", rf, now)
		}
	}
}

func TestReplyAcknowledgesTheNewEntriesInTheRequestsTerm(t *testing.T) {
	args := struct {
		Term, PrevLogIdx int
		Entries          []indexed
	}{3, 1, []indexed{{1, 1}, {2, 3}}}
	reply := struct {
		Term    int
		Success bool
	}{2, true}
	if m := newReply("AppendEntries", reflect.ValueOf(&args), reflect.ValueOf(&reply)); m.term != 3 || m.acknowledged != 2 {
		t.Errorf("got %v, want term 3 and matchIndex 2", m.fields)
	}
}

func TestMatchIndexLayouts(t *testing.T) {
	type progress struct{ next, match int }
	for _, raft := range []any{
		&struct{ matchIndex map[int]int }{map[int]int{1: 7}},
		&struct{ trackers []progress }{[]progress{{}, {8, 7}}},
		&struct{ trackers map[int]*progress }{map[int]*progress{1: {8, 7}}},
	} {
		all := findField(reflect.ValueOf(raft).Elem(), "matchIndex")
		if matchIndexOf(all, 0) != 0 || matchIndexOf(all, 1) != 7 {
			t.Errorf("%T: want matchIndex 0 and 7", raft)
		}
	}
}

func TestSenderIsFoundWithoutLeaderID(t *testing.T) {
	run, peers := t.TempDir(), make([]*ClientEnd, 3)
	(&server{run: run, me: 1}).markAsSender(2)
	(&server{run: run, me: 2}).markAsSender(3)
	for _, args := range []any{&struct{ LeaderTerm int }{3}, &struct{ Term, LeaderId int }{3, 0}} {
		request := newRequest("InstallSnapshot", reflect.ValueOf(args))
		if (&server{run: run, peers: peers}).findSender(request); request.fields["source"] != "s2" {
			t.Errorf("%T: got %v, want source s2", args, request.fields)
		}
	}
}

type Echo struct{}

func (*Echo) Ping(args, reply *plain) { *reply = *args }

func TestCrashedServerCannotCall(t *testing.T) {
	t.Setenv("RAFT_TRACE", t.TempDir())
	network, echo := makeNetwork(), MakeServer()
	echo.AddService(makeService(&Echo{}))
	network.AddServer(1, echo)
	end := network.MakeEnd(1)
	network.Enable(end, true)
	caller := &server{trace: Open("s0", []string{"s0"}, nil)}
	callers.Store(end, caller)
	before := end.Call("Echo.Ping", &plain{1}, &plain{})
	caller.trace.Close()
	if after := end.Call("Echo.Ping", &plain{1}, &plain{}); !before || after {
		t.Errorf("Call returned %v before the crash and %v after it, want true and false", before, after)
	}
}

type appendArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                                 []plain
}

type snapshotArgs struct{ Term, LeaderId, LastIncludedIndex, LastIncludedTerm int }

type appendReply struct {
	Term    int
	Success bool
}

// LateReplier fills in its replies after it unlocks the mutex, and installs no snapshot in a handler.
type LateReplier struct {
	mu                                     Mutex
	peers                                  []*ClientEnd
	me, currentTerm, votedFor, commitIndex int
	isLeader                               bool
	log                                    []plain
}

func (*LateReplier) RequestVote(args, reply *plain) {}

func (rf *LateReplier) AppendEntries(args *appendArgs, reply *appendReply) {
	rf.mu.Lock()
	rf.log, args.Entries = append(rf.log, args.Entries...), nil
	rf.mu.Unlock()
	rf.mu.Lock()
	rf.commitIndex = args.LeaderCommit
	rf.mu.Unlock()
	reply.Success = true
}

func (rf *LateReplier) InstallSnapshot(args *snapshotArgs, reply *plain) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
}

func TestReplyIsRecordedWhenTheHandlerReturns(t *testing.T) {
	t.Setenv("RAFT_TRACE", t.TempDir())
	recording = true
	defer func() { recording = false }()
	rf := &LateReplier{peers: make([]*ClientEnd, 2), currentTerm: 1, votedFor: -1}
	rf.mu.Record(rf)
	network, host := makeNetwork(), MakeServer()
	host.AddService(MakeService(rf))
	network.AddServer(0, host)
	end := network.MakeEnd(0)
	network.Enable(end, true)
	end.Call("LateReplier.AppendEntries", &appendArgs{1, 1, 0, 0, 1, []plain{{1}}}, &appendReply{})
	end.Call("LateReplier.InstallSnapshot", &snapshotArgs{1, 1, 5, 1}, &plain{})

	text, err := os.ReadFile(tracePath(currentRun(), "s0"))
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if err != nil || len(lines) != 4 {
		t.Fatalf("got %s and error %v, want a header and three steps", text, err)
	}
	want := `"sent":[{"dest":"s1","matchIndex":1,"source":"s0","success":true,"term":1,`
	if !strings.Contains(lines[1], want) {
		t.Errorf("the first step is %s, want %s", lines[1], want)
	}
	if strings.Contains(lines[3], `"sent"`) {
		t.Errorf("%s acknowledges a snapshot that is not installed", lines[3])
	}
}

type operation struct {
	Key, Value string
	Data       []byte
	Version    *int
	Deadline   time.Time
	local      int
}

func TestCommandsAreIdentifiedByWhatFollowersReceive(t *testing.T) {
	gob.Register(operation{})
	gob.Register(map[string]int{})
	commands := []any{
		1,
		"1",
		[]string{"a b"},
		[]string{"a", "b"},
		map[string]int{"a": 1, "b": 2, "c": 3},
		operation{Key: "a b", Value: "c"},
		operation{Key: "a", Value: "b c"},
		&operation{Version: new(1)},
		operation{Version: new(2)},
		operation{Data: []byte{}, Version: new(0), local: 1},
		operation{Data: []byte{0x80}},
		operation{Deadline: time.Now()},
		nil,
	}
	type entry struct {
		Term    int
		Command any
	}
	seen := map[any]bool{}
	for _, command := range commands {
		sent, received := []entry{{1, command}}, []entry{}
		var wire bytes.Buffer
		must(gob.NewEncoder(&wire).Encode(sent))
		must(gob.NewDecoder(&wire).Decode(&received))
		value := encodeEntries(reflect.ValueOf(sent))[0]["value"]
		if copied := encodeEntries(reflect.ValueOf(received))[0]["value"]; copied != value {
			t.Errorf("%#v is %q on the leader and %q on a follower", command, value, copied)
		}
		if seen[value] {
			t.Errorf("%#v is %q, as another command is", command, value)
		}
		seen[value] = true
	}
}
