package reproducers

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestFastPath lets a heartbeat move a candidate to the next term while a vote for it is in flight.
// The candidate then counts that vote, and becomes a second leader of the new term.
func TestFastPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		voted, deliverVote := make(chan struct{}), make(chan struct{})
		// Only A can campaign, and it reaches only B. The vote of B is delayed.
		c := newCluster([]string{"A", "B", "C"}, func(from, to string, message any) bool {
			if _, ok := message.(*raft.RequestVoteResponse); ok {
				close(voted)
				<-deliverVote
			}
			return !isCampaign(message) || from == "A" && to == "B"
		}, func(n *node) {
			if n.id == "A" {
				n.config.ElectionTimeout = 10 * time.Second // A keeps waiting while C is elected
			}
		})
		A, C := c.nodes["A"], c.nodes["C"]
		<-voted

		// C wins the next term with the vote of B. Only its heartbeats reach A.
		c.setLink(func(from, to string, message any) bool {
			if m, ok := message.(*raft.AppendEntriesRequest); ok && from == "C" && to == "A" {
				return m.PrevLogEntry == 0 && len(m.Entries) == 0
			}
			return !(from == "A" && to == "C" && isAppend(message)) && (!isCampaign(message) || from == "C" && to == "B")
		})
		await("C leads", C.leads)
		must(C.Apply([]byte("y"), 0).Error())
		time.Sleep(time.Second)

		close(deliverVote)
		synctest.Wait()
		fmt.Printf("A is %v in term %d, C is %v in term %d\n", A.State(), A.CurrentTerm(), C.State(), C.CurrentTerm())
		err := A.Apply([]byte("x"), 0).Error()
		fmt.Println("Apply(x) on A returned", err)

		c.setLink(func(string, string, any) bool { return true })
		time.Sleep(30 * time.Second)
		c.finish(err == nil && C.applied() == "[y]", "the acknowledged write x is lost, and the FSMs have diverged")
	})
}
