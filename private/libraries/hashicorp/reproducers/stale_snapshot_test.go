package reproducers

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// delaySnapshot makes the leader A send a snapshot to C twice, because the first request times out.
// C installs the second one. The returned function delivers the first one.
func (c *cluster) delaySnapshot() (deliver func()) {
	A, C := c.nodes["A"], c.nodes["C"]
	c.setLink(among("A", "AB"))
	A.fill(A.config.TrailingLogs + 100)
	must(A.Snapshot().Error())

	var hasDelayed atomic.Bool
	resume := make(chan struct{})
	c.setLink(func(_, _ string, message any) bool {
		if isSnapshot(message) && !hasDelayed.Swap(true) {
			<-resume
		}
		return !isCampaign(message)
	})
	await("C catches up", func() bool { return C.AppliedIndex() == A.LastIndex() })
	return func() { close(resume); synctest.Wait() }
}

// TestStaleSnapshot delivers a snapshot after two servers have joined. The follower goes back to
// the three voters in the snapshot, and is elected by two of the five.
func TestStaleSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C", "D", "E"}, among("A", "ABCDE"), func(n *node) { n.joins = n.id > "C" })
		A, C := c.nodes["A"], c.nodes["C"]
		await("A leads", A.leads)
		deliver := c.delaySnapshot()
		must(A.AddVoter("D", "D", 0, 0).Error())
		must(A.AddVoter("E", "E", 0, 0).Error())
		time.Sleep(time.Second)
		deliver()
		fmt.Println("C has the configuration", C.GetConfiguration().Configuration().Servers)

		c.setLink(among("C", "ADE", "BC"))
		must(A.Apply([]byte("y"), 0).Error())
		time.Sleep(10 * time.Second)
		err := C.Apply([]byte("x"), 0).Error()
		fmt.Println("Apply(x) on C returned", err)

		c.setLink(among("C", "ABCDE"))
		time.Sleep(10 * time.Second)
		c.finish(err == nil, "two leaders have acknowledged different writes, and the FSMs have diverged")
	})
}

// monotonicLogs asks the library not to leave gaps in the log, as raft-wal does.
type monotonicLogs struct{ raft.LogStore }

func (monotonicLogs) IsMonotonic() bool { return true }

// TestMonotonicLog delivers a snapshot after the follower has acknowledged a later entry. The
// follower deletes that entry, and votes for a server without it after a restart.
func TestMonotonicLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C"}, among("A", "ABC"), func(n *node) { n.logs = monotonicLogs{n.logs} })
		A, B, C := c.nodes["A"], c.nodes["B"], c.nodes["C"]
		await("A leads", A.leads)
		deliver := c.delaySnapshot()
		c.setLink(among("A", "AC"))
		must(A.Apply([]byte("y"), 0).Error())

		c.setLink(among("BC", "BC"))
		deliver()
		C.stop()
		c.start(C)
		await("B or C leads", func() bool { return B.leads() || C.leads() })
		B.Apply([]byte("x"), 0)
		C.Apply([]byte("x"), 0)
		time.Sleep(10 * time.Second)
		c.finish(B.applied() == "[x]", "the new leader has overwritten the acknowledged write y")
	})
}
