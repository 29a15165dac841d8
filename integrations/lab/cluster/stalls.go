package cluster

import (
	"strings"

	"raftconformance/lab/stacks"
	"raftconformance/lab/sync"
)

// lastHolder follows a goroutine to the holder of the lock that it waits for, and on to the holders
// that this one waits for. It returns false if the goroutine waits for no lock.
func lastHolder(goroutine string) (sync.Holder, bool) {
	last, isWaiting := sync.Blocker(goroutine)
	for seen := map[string]bool{goroutine: true}; isWaiting && !seen[last.Goroutine]; {
		seen[last.Goroutine] = true
		if next, ok := sync.Blocker(last.Goroutine); ok {
			last = next
		}
	}
	return last, isWaiting
}

// reportSlowHolder reports a bug if a call into the solution waits for a lock whose holder sleeps or
// awaits a reply. A lock that keeps no such call waiting, such as one per peer, may be held that way.
func (p *process) reportSlowHolder(name, goroutine string) {
	holder, isWaiting := lastHolder(goroutine)
	if !isWaiting {
		return
	}
	host := p.server.cluster.host
	g := stacks.All()[holder.Goroutine]
	const format = "%s waits for the lock from %s, which is still held during the %s at %s"
	if g.State == "sleep" {
		host.abort("lock-held-across-sleep", format, name, holder.Position(), "sleep", g.Position(host.Module))
	} else if strings.Contains(g.Stack, "cluster.CallPeer(") {
		host.abort("lock-held-across-rpc", format, name, holder.Position(), "RPC", g.Position(host.Module))
	}
}

// reportDeadlock reports a call into the solution that has not returned.
func (p *process) reportDeadlock(name, goroutine string) {
	host := p.server.cluster.host
	all := stacks.All()
	holder, isWaiting := lastHolder(goroutine)
	if !isWaiting {
		host.abort("deadlock", "%s is still blocked at %s after %v", name, all[goroutine].Position(host.Module), maxCallTime)
	}
	if at := all[holder.Goroutine].Position(host.Module); at != "" {
		host.abort("deadlock", "%s waits for the lock from %s, whose holder is blocked at %s", name, holder.Position(), at)
	}
	host.abort("deadlock", "%s waits for the lock from %s, which was never unlocked", name, holder.Position())
}
