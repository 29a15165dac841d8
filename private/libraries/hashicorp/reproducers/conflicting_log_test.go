package reproducers

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestConflictingLog lets a server keep uncommitted entries below a snapshot that it installs. It
// later leads, and replicates them to a slow follower as committed entries.
func TestConflictingLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C", "D", "E"}, among("A", "ABCDE"), func(*node) {})
		A, B, C, E := c.nodes["A"], c.nodes["B"], c.nodes["C"], c.nodes["E"]
		await("A leads", A.leads)
		time.Sleep(time.Second)

		// A and E are each partitioned. A appends enough commands to fill one request.
		c.setLink(among("B", "BCD"))
		A.Apply([]byte("x"), 0)
		for range A.config.MaxAppendEntries - 1 {
			A.Apply(nil, 0)
		}
		await("B leads", B.leads)
		must(B.Apply([]byte("y"), 0).Error())
		B.fill(B.config.TrailingLogs + 100)
		must(B.Snapshot().Error())

		// A installs the snapshot of B, and becomes the leader.
		c.setLink(among("A", "ABCD"))
		await("A catches up", func() bool { return A.applied() == "[y]" })
		must(B.LeadershipTransferToServer("A", "A").Error())
		await("A leads again", A.leads)
		must(A.Barrier(0).Error())

		// A sends its old entries to E. The snapshot that would repair E is lost.
		c.setLink(func(_, _ string, message any) bool { return !isSnapshot(message) && !isCampaign(message) })
		time.Sleep(5 * time.Second)

		// C has not compacted its log, so it repairs the log of E without a snapshot.
		c.setLink(among("C", "ABCD"))
		must(A.LeadershipTransferToServer("C", "C").Error())
		await("C leads", C.leads)
		c.setLink(among("C", "ABCD", "CE"))
		await("E catches up", func() bool { return E.AppliedIndex() == C.LastIndex() })
		synctest.Wait()
		c.finish(E.applied() != "[y]", "E has applied the uncommitted command x instead of the acknowledged write y")
	})
}
