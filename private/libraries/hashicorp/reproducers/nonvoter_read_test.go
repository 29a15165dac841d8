package reproducers

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// TestNonvoterRead calls VerifyLeader on a deposed leader that can reach only a nonvoter.
func TestNonvoterRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C", "D"},
			func(from, _ string, message any) bool { return !isCampaign(message) || from == "A" },
			func(*node) {})
		A, B := c.nodes["A"], c.nodes["B"]
		await("A leads", A.leads)
		must(A.DemoteVoter("D", 0, 0).Error())
		must(A.Apply([]byte("x"), 0).Error())
		time.Sleep(time.Second)

		// A and D are partitioned from the other voters just after A has sent TimeoutNow to B.
		c.setLink(func(from, to string, _ any) bool {
			return (from == "A" || from == "D") == (to == "A" || to == "D")
		})
		A.LeadershipTransferToServer("B", "B")
		await("B leads", B.leads)
		must(B.Apply([]byte("y"), 0).Error())

		err := A.VerifyLeader().Error()
		fmt.Println("VerifyLeader on A returned", err)
		c.finish(err == nil && A.applied() == "[x]", "a verified read on A misses the acknowledged write y")
	})
}
