package reproducers

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// crashingStore lets one more write of a vote through once it is armed, and fails all later writes.
type crashingStore struct {
	raft.StableStore
	armed, crashed atomic.Bool
}

func (s *crashingStore) write(key []byte, write func() error) error {
	if s.crashed.Load() {
		return errors.New("crashed")
	}
	s.crashed.Store(s.armed.Load() && string(key) != "CurrentTerm")
	return write()
}

func (s *crashingStore) Set(key, value []byte) error {
	return s.write(key, func() error { return s.StableStore.Set(key, value) })
}

func (s *crashingStore) SetUint64(key []byte, value uint64) error {
	return s.write(key, func() error { return s.StableStore.SetUint64(key, value) })
}

// TestTornVote crashes a voter between the two writes of a vote. It restarts with a vote for the
// candidate of an earlier term, and repeats that vote without comparing the logs.
func TestTornVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stable := &crashingStore{StableStore: raft.NewInmemStore()}
		c := newCluster([]string{"A", "B", "C"},
			func(_, to string, message any) bool { return !isCampaign(message) || to == "B" },
			func(n *node) {
				if n.config.PreVoteDisabled = true; n.id != "A" {
					n.config.HeartbeatTimeout, n.config.ElectionTimeout = time.Hour, time.Hour // B and C do not time out
				}
				if n.id == "B" {
					n.stable = stable
				}
			})
		A, B, C := c.nodes["A"], c.nodes["B"], c.nodes["C"]
		await("A leads", A.leads)
		time.Sleep(time.Second)

		// C wins term 3 with the vote of A, and commits y with B. The last vote of B is still for A.
		c.setLink(func(from, to string, message any) bool {
			return from != "C" || to == "A" && !isAppend(message) || to == "B" && !isCampaign(message)
		})
		must(A.LeadershipTransferToServer("C", "C").Error())
		await("C leads", C.leads)
		must(C.Apply([]byte("y"), 0).Error())
		A.stop()

		// C restarts and campaigns in term 4. B crashes while it stores its vote.
		C.stop()
		c.setLink(func(_, to string, _ any) bool { return to != "A" })
		stable.armed.Store(true)
		B.stop()
		c.start(B)
		C.config.HeartbeatTimeout = time.Second
		c.start(C)
		await("B crashes", stable.crashed.Load)
		c.setLink(func(from, to string, _ any) bool { return from != "C" && to != "C" })
		B.stop()
		B.stable = stable.StableStore
		c.start(B)

		// A campaigns in term 4 too, without y.
		c.start(A)
		time.Sleep(3 * time.Second)
		fmt.Printf("A is %v in term %d\n", A.State(), A.CurrentTerm())
		isLost := A.leads() && A.Apply([]byte("x"), 0).Error() == nil && A.applied() == "[x]"
		time.Sleep(time.Second)
		c.finish(isLost, "leader A has overwritten the acknowledged write y")
	})
}
