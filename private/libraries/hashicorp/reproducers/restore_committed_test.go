package reproducers

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestRestoreCommitted restarts a server with RestoreCommittedLogs. It skips the committed
// configuration entries, and acts as the only voter, as in its snapshot.
func TestRestoreCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster([]string{"A", "B", "C"}, among("ABC", "ABC"), func(n *node) {
			n.config.RestoreCommittedLogs, n.logs, n.joins = true, raft.NewInmemCommitTrackingStore(), n.id != "A"
		})
		A, B := c.nodes["A"], c.nodes["B"]
		await("A leads", A.leads)
		A.fill(1)
		must(A.Snapshot().Error())
		must(A.AddVoter("B", "B", 0, 0).Error())
		must(A.AddVoter("C", "C", 0, 0).Error())
		A.fill(1)
		time.Sleep(time.Second)

		A.stop()
		c.setLink(among("B", "ABC"))
		await("B leads", B.leads)
		must(B.Apply([]byte("y"), 0).Error())

		c.setLink(among("B", "BC"))
		c.start(A)
		fmt.Println("A has the configuration", A.GetConfiguration().Configuration().Servers)
		time.Sleep(5 * time.Second)
		err := A.Apply([]byte("x"), 0).Error()
		fmt.Println("Apply(x) on A returned", err)

		c.setLink(among("B", "ABC"))
		time.Sleep(30 * time.Second)
		c.finish(err == nil, "two leaders have acknowledged different writes, and the FSMs have diverged")
	})
}
