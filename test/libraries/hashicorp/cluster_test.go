// Package hashicorp runs hashicorp/raft clusters with the recorder that `init --recorder hashicorp`
// installs. The runs are Go tests so that they can use the virtual time of testing/synctest, which
// makes timeouts independent of the machine's load.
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

	"raft-conformance/libraries/hashicorp/rafttrace"
)

var (
	seed      = flag.Uint64("seed", 1, "random seed for faults; does not control the library's timers or goroutine scheduling")
	steps     = flag.Int("steps", 2000, "approximate number of trace lines to record")
	check     = flag.Bool("check", false, "run the checker at the end of the test")
	forgetful = flag.Bool("forgetful", false, "erase the StableStore of s2 when it restarts")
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
	var initial raft.Configuration
	for _, id := range members.InitialVoters {
		initial.Servers = append(initial.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	for _, id := range slices.Concat(members.InitialVoters, members.Joining) {
		s := &server{id: id, logs: raft.NewInmemStore(), stable: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore()}
		c.servers = append(c.servers, s)
		c.start(s)
		if slices.Contains(members.InitialVoters, id) {
			c.must(s.BootstrapCluster(initial).Error())
		}
	}
	t.Cleanup(func() {
		for _, s := range c.servers {
			c.must(s.Shutdown().Error())
		}
		time.Sleep(time.Minute) // wait for in-flight RPCs to finish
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
	s.Raft, err = c.members.NewRaft(config, &raft.MockFSM{}, s.logs, s.stable, s.snapshots, c.newSocket(s.id))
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

// TestScript injects a fixed sequence of faults and lets the cluster stabilize after each one. Only
// s1 can time out, so the verdict does not depend on the library's random timers.
func TestScript(t *testing.T) {
	if *check {
		rafttrace.Check(t)
	}
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, rafttrace.Hashicorp{InitialVoters: []string{"s1", "s2", "s3"}}, func(config *raft.Config) {
			if config.LocalID != "s1" {
				config.HeartbeatTimeout, config.ElectionTimeout = time.Hour, time.Hour
			}
		})
		s1, s2 := c.servers[0], c.servers[1]
		for _, fault := range []func(){
			func() {},
			func() { c.restart(s2) },
			func() { c.isolate("s3") },
			func() { c.must(s1.Snapshot().Error()) },
			func() { c.restart(s1); c.isolate("") },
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

// TestFaults drops and delays messages, restarts servers, and partitions them at random. Depending
// on the seed, it also takes snapshots, transfers leadership, or changes the membership.
func TestFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ids := []string{"s1", "s2", "s3", "s4", "s5"}[:3+*seed%2*2]
		snapshots, transfers, changes := *seed%5 == 1, *seed%5 == 2, *seed%5 == 3
		c := startCluster(t, rafttrace.Hashicorp{InitialVoters: ids}, func(config *raft.Config) { config.PreVoteDisabled = *seed%3 == 0 })
		c.unreliable.Store(true)
		random := rand.New(rand.NewPCG(*seed, 1))
		// Each RPC produces about three trace lines: sending the request, handling it, and handling
		// the response.
		for 3*int(c.calls.Load()) < *steps {
			time.Sleep(time.Duration(random.Int64N(int64(time.Second / 5))))
			s, other := c.servers[random.IntN(len(ids))], ids[random.IntN(len(ids))]
			switch chance := random.IntN(100); {
			case chance < 2:
				c.restart(s)
			case chance < 6:
				c.isolate(s.id)
			case chance < 8:
				c.isolate("")
			case chance < 20 && snapshots:
				_ = s.Snapshot().Error() // ignore the error, which occurs if there are no new entries
			case chance < 16 && transfers:
				s.LeadershipTransfer()
			case chance < 20 && changes:
				toggleMember(s, raft.ServerID(other))
			default:
				c.request(s)
			}
		}
		t.Logf("%d calls", c.calls.Load())
	})
}

// toggleMember asks s to add the server id if it is not a member. Otherwise, it asks s to remove
// that server, provided that at least two members remain.
func toggleMember(s *server, id raft.ServerID) {
	voters := s.GetConfiguration().Configuration().Servers
	if !slices.ContainsFunc(voters, func(voter raft.Server) bool { return voter.ID == id }) {
		s.AddVoter(id, raft.ServerAddress(id), 0, time.Millisecond)
	} else if len(voters) > 2 {
		s.RemoveServer(id, 0, time.Millisecond)
	}
}
