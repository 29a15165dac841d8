package hashicorp

import (
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"raft-conformance/libraries/hashicorp/rafttrace"
)

// TestFaults makes random requests while it delays messages, breaks connections, partitions the
// network and crashes servers. The seed also selects the cluster size and the settings.
//
// Crashed servers leave blocked goroutines behind, so the test ends by exiting the process.
func TestFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(*seed, 1))
		ids, voters := []string{"s1", "s2", "s3", "s4", "s5"}, 2+random.IntN(4)
		preVote, shutdown, batch := random.IntN(3) > 0, random.IntN(2) == 0, []int{2, 64}[random.IntN(2)]
		monotonic := random.IntN(3) == 0
		restore := random.IntN(8) == 0 // most of these runs soon hit a known bug
		c := startCluster(t, rafttrace.Hashicorp{InitialVoters: ids[:voters], Joining: ids[voters:]}, func(config *raft.Config) {
			config.PreVoteDisabled, config.ShutdownOnRemove, config.MaxAppendEntries = !preVote, shutdown, batch
			config.RestoreCommittedLogs = restore
		})
		for _, s := range c.servers {
			s.disk.monotonic = monotonic
		}
		c.unreliable.Store(true)
		// An RPC has two segments and about three trace lines. The time limit ends a run that is stuck.
		for start := time.Now(); 3*int(c.segments.Load()) < 2**steps && time.Since(start) < 5*time.Minute; {
			time.Sleep(time.Duration(random.Int64N(int64(time.Second / 5))))
			c.injectFault(random)
			c.makeRequest(random)
		}
		synctest.Wait()
		os.Exit(0)
	})
}

func (c *cluster) pick(random *rand.Rand) *server { return c.servers[random.IntN(len(c.servers))] }

func (c *cluster) injectFault(random *rand.Rand) {
	s := c.pick(random)
	switch chance := random.IntN(100); {
	case chance < 2 || s.mount.crashed.Load() || s.State() == raft.Shutdown:
		c.crashAndRestart(s)
	case *kills && chance >= 80:
		s.mount.killIn.Store(1 + random.Int64N(2))
	case chance < 4 && *seed%2 == 0: // these crashes often hit a known bug, which would hide others
		s.mount.crashIn.Store(1 + random.Int64N(4))
	case chance < 7:
		c.partition(s.id, c.pick(random).id)
	case chance < 13:
		c.partition()
	}
}

// crashAndRestart stops the server's disk, network and trace at one instant, and starts it again.
func (c *cluster) crashAndRestart(s *server) {
	old := s.Raft
	s.mount.crashed.Store(true)
	c.must(s.transport.Close())
	synctest.Wait()
	c.start(s)
	old.Shutdown()
}

// makeRequest calls the API of a server, usually a leader, without waiting for the result.
func (c *cluster) makeRequest(random *rand.Rand) {
	s, other := c.pick(random), c.pick(random)
	for tries := random.IntN(20); tries > 0 && s.State() != raft.Leader; tries-- {
		s = c.pick(random)
	}
	node, id, address := s.Raft, raft.ServerID(other.id), raft.ServerAddress(other.id)
	switch chance := random.IntN(100); {
	case chance < 10:
		go other.Raft.Snapshot()
	case chance < 16:
		if slices.Contains(node.GetConfiguration().Configuration().Servers, raft.Server{Suffrage: raft.Voter, ID: id, Address: address}) {
			node.LeadershipTransferToServer(id, address)
		}
	case chance < 34:
		go changeMembership(node, id, random.IntN(100))
	case chance < 50:
		if s.hasCommittedInTerm() {
			go rafttrace.VerifyLeader(node)
		}
	default:
		go node.Apply(c.nextCommand(), time.Second)
	}
}

// changeMembership adds, promotes, demotes or removes a server. It rarely asks for a change that
// has no effect.
func changeMembership(node *raft.Raft, id raft.ServerID, chance int) {
	servers := node.GetConfiguration().Configuration().Servers
	k := slices.IndexFunc(servers, func(server raft.Server) bool { return server.ID == id })
	isVoter := k >= 0 && servers[k].Suffrage == raft.Voter
	switch {
	case k < 0 && chance < 40:
		node.AddNonvoter(id, raft.ServerAddress(id), 0, time.Second)
	case k >= 0 && chance < 35:
		node.RemoveServer(id, 0, time.Second)
	case isVoter && chance < 40:
		node.DemoteVoter(id, 0, time.Second)
	case !isVoter || chance < 42:
		node.AddVoter(id, raft.ServerAddress(id), 0, time.Second)
	}
}

// hasCommittedInTerm reports whether s leads and has committed an entry of its term. VerifyLeader
// leaves that condition for a read to its caller.
func (s *server) hasCommittedInTerm() bool {
	var entry raft.Log
	return s.State() == raft.Leader && s.disk.logs.GetLog(s.CommitIndex(), &entry) == nil && entry.Term == s.CurrentTerm()
}
