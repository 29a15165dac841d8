package reproducers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// slowLogs delays the reads of one index that begin while slowIndex is set.
type slowLogs struct {
	raft.LogStore
	slowIndex atomic.Uint64
	resume    chan struct{}
}

func (s *slowLogs) GetLog(index uint64, entry *raft.Log) error {
	if index == s.slowIndex.Load() {
		<-s.resume
	}
	return s.LogStore.GetLog(index, entry)
}

// TestDeposedLeader delays a leader's replication goroutine between reading the previous entry and
// reading the new entries. The request then joins the old log to the log of the next leader.
func TestDeposedLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs := &slowLogs{LogStore: raft.NewInmemStore(), resume: make(chan struct{})}
		c := newCluster([]string{"A", "B", "C", "D", "E"},
			func(from, _ string, message any) bool { return !isCampaign(message) || from == "A" },
			func(n *node) {
				if n.id == "A" {
					n.logs = logs
				}
			})
		A, B, C, D := c.nodes["A"], c.nodes["B"], c.nodes["C"], c.nodes["D"]
		await("A leads", A.leads)
		time.Sleep(time.Second)

		// A and C are partitioned from the majority. C receives entries 3 and 4, and the read of
		// entry 5 is slow.
		c.setLink(func(from, to string, message any) bool {
			return (from == "A" || from == "C") == (to == "A" || to == "C") && (!isCampaign(message) || from == "B")
		})
		A.Apply([]byte("x3"), 0)
		A.Apply([]byte("x4"), 0)
		synctest.Wait()
		logs.slowIndex.Store(5)
		A.Apply([]byte("x5"), 0)
		await("B leads", B.leads)
		logs.slowIndex.Store(0)

		// B commits its no-op and two commands at the same indexes, and repairs the log of A.
		must(B.Apply([]byte("y4"), 0).Error())
		must(B.Apply([]byte("y5"), 0).Error())
		c.setLink(func(from, to string, message any) bool { return !isCampaign(message) && from != "C" && to != "C" })
		await("A applies the new entries", func() bool { return A.applied() == B.applied() })

		// The read returns, and A sends y5 to C as the entry after x4.
		c.setLink(func(from, to string, message any) bool { return to != "C" || from == "A" })
		close(logs.resume)
		synctest.Wait()

		// The next leader starts at the end of its log, where the log of C matches.
		must(B.LeadershipTransferToServer("D", "D").Error())
		await("D leads", D.leads)
		time.Sleep(time.Second)
		c.setLink(func(string, string, any) bool { return true })
		await("C catches up", func() bool { return C.AppliedIndex() == D.LastIndex() })
		synctest.Wait()
		c.finish(C.applied() != D.applied(), "C has applied uncommitted commands instead of the acknowledged write y4")
	})
}
