package reproducers

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestCommitBound makes a leader back up to entries that a follower already has. The follower
// accepts the request, and commits an entry of an earlier leader that lies far beyond them.
func TestCommitBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C", "D", "E"}, among("A", "ABCDE"), func(*node) {})
		A, B, C := c.nodes["A"], c.nodes["B"], c.nodes["C"]
		await("A leads", A.leads)
		A.fill(100)
		time.Sleep(time.Second)

		// C falls behind. B takes its snapshot earlier than A, so only B keeps the entries that C lacks.
		c.setLink(among("A", "ABDE"))
		A.fill(A.config.TrailingLogs - 100)
		time.Sleep(time.Second)
		must(B.Snapshot().Error())
		A.fill(200)
		must(A.Snapshot().Error())

		// C installs the snapshot of A, which leaves a gap in its log. Only A and C store x after it.
		c.setLink(among("A", "ABCDE"))
		await("C catches up", func() bool { return C.AppliedIndex() == A.LastIndex() })
		c.setLink(among("B", "AC", "BDE"))
		A.Apply([]byte("x"), 0)
		await("B leads", B.leads)
		must(B.Apply([]byte("y"), 0).Error())

		// C rejects every request that touches the gap. B backs up, eventually by one entry per 10 seconds.
		c.setLink(among("B", "ABCDE"))
		time.Sleep(10 * time.Minute)
		c.finish(C.applied() == "[x]", "C has applied x, which was never committed")
	})
}
