// Clusters of hashicorp/raft, with the recorder that `init --recorder hashicorp` puts beside them. They are tests for
// the sake of synctest, whose time is virtual: however busy the machine is, a timeout comes when it should.
package hashicorp

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"raft-conformance/peers/hashicorp/rafttrace"
)

var (
	seed      = flag.Uint64("seed", 1, "of the faults; the library's timers and the order of its goroutines have none")
	steps     = flag.Int("steps", 2000, "about how many lines to record")
	check     = flag.Bool("check", false, "the test itself asks for the verdict")
	forgetful = flag.Bool("forgetful", false, "a crash empties the StableStore of s2")
)

type server struct {
	*raft.Raft
	id           string
	logs, stable *raft.InmemStore
	snapshots    raft.SnapshotStore
}

type cluster struct {
	*network
	t         *testing.T
	members   rafttrace.Hashicorp
	configure func(*raft.Config)
	servers   []*server
	commands  int
}

func startCluster(t *testing.T, members rafttrace.Hashicorp, configure func(*raft.Config)) *cluster {
	c := &cluster{network: newNetwork(*seed), t: t, members: members, configure: configure}
	var founders raft.Configuration
	for _, id := range members.Founders {
		founders.Servers = append(founders.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	for _, id := range slices.Concat(members.Founders, members.Joining) {
		s := &server{id: id, logs: raft.NewInmemStore(), stable: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore()}
		c.servers = append(c.servers, s)
		c.start(s)
		if slices.Contains(members.Founders, id) {
			c.must(s.BootstrapCluster(founders).Error())
		}
	}
	t.Cleanup(func() {
		for _, s := range c.servers {
			c.must(s.Shutdown().Error())
		}
		time.Sleep(time.Minute) // until nothing is under way
	})
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) start(s *server) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(s.id), io.Discard, "off"
	config.CommitTimeout, config.TrailingLogs, config.ShutdownOnRemove = 500*time.Millisecond, 4, false
	c.configure(config)
	var err error
	s.Raft, err = c.members.NewRaft(config, &raft.MockFSM{}, s.logs, s.stable, s.snapshots, c.plug(s.id))
	c.must(err)
}

func (c *cluster) restart(s *server) {
	c.must(s.Shutdown().Error())
	if *forgetful && s.id == "s2" {
		s.stable = raft.NewInmemStore()
	}
	c.start(s)
}

func (c *cluster) request(s *server) raft.Future {
	c.commands++
	return s.Apply(fmt.Appendf(nil, "x%d", c.commands), 0)
}

// One thing after the other, each when the cluster has come to rest, and only s1 ever times out: the verdict does not
// depend on what the library draws by lot.
func TestScript(t *testing.T) {
	if *check {
		rafttrace.Check(t)
	}
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, rafttrace.Hashicorp{Founders: []string{"s1", "s2", "s3"}}, func(config *raft.Config) {
			if config.LocalID != "s1" {
				config.HeartbeatTimeout, config.ElectionTimeout = time.Hour, time.Hour
			}
		})
		s1, s2 := c.servers[0], c.servers[1]
		for _, fault := range []func(){
			func() {},
			func() { c.restart(s2) },
			func() { c.cutOff("s3") },
			func() { c.must(s1.Snapshot().Error()) },
			func() { c.restart(s1); c.cutOff("") },
		} {
			fault()
			time.Sleep(3 * time.Second)
			for range 5 {
				c.must(c.request(s1).Error())
			}
			time.Sleep(time.Second / 4)
		}
	})
}

// Messages are lost and late, servers restart and are cut off. The seed also chooses what else happens.
func TestFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ids := []string{"s1", "s2", "s3", "s4", "s5"}[:3+*seed%2*2]
		snapshots, transfers, changes := *seed%5 == 1, *seed%5 == 2, *seed%5 == 3
		c := startCluster(t, rafttrace.Hashicorp{Founders: ids}, func(config *raft.Config) { config.PreVoteDisabled = *seed%3 == 0 })
		c.unreliable.Store(true)
		random := rand.New(rand.NewPCG(*seed, 1))
		// A call takes three lines: it is sent, handled, and its answer is.
		for 3*int(c.calls.Load()) < *steps {
			time.Sleep(time.Duration(random.Int64N(int64(time.Second / 5))))
			s, other := c.servers[random.IntN(len(ids))], ids[random.IntN(len(ids))]
			switch chance := random.IntN(100); {
			case chance < 2:
				c.restart(s)
			case chance < 6:
				c.cutOff(s.id)
			case chance < 8:
				c.cutOff("")
			case chance < 20 && snapshots:
				_ = s.Snapshot().Error() // there may be nothing new
			case chance < 16 && transfers:
				s.LeadershipTransfer()
			case chance < 20 && changes:
				change(s, raft.ServerID(other))
			default:
				c.request(s)
			}
		}
		t.Logf("%d calls", c.calls.Load())
	})
}

// Asks for a server to be added, or to be removed if two others stay.
func change(s *server, id raft.ServerID) {
	voters := s.GetConfiguration().Configuration().Servers
	if !slices.ContainsFunc(voters, func(voter raft.Server) bool { return voter.ID == id }) {
		s.AddVoter(id, raft.ServerAddress(id), 0, time.Millisecond)
	} else if len(voters) > 2 {
		s.RemoveServer(id, 0, time.Millisecond)
	}
}
