// Package hashicorp runs hashicorp/raft clusters with the recorder that `init --recorder hashicorp`
// installs. The runs are Go tests so that they can use the virtual time of testing/synctest, which
// makes timeouts independent of the machine's load.
package hashicorp

import (
	"flag"
	"fmt"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"raft-conformance/libraries/hashicorp/rafttrace"
)

var (
	seed      = flag.Uint64("seed", 1, "random seed for faults; does not control the library's timers or goroutine scheduling")
	steps     = flag.Int("steps", 1500, "approximate number of trace lines that TestFaults records")
	kills     = flag.Bool("kills", false, "make TestFaults kill servers between a write and its trace line")
	forget    = flag.String("forget", "", "end TestKills with a restart that forgets a vote or an entry")
	ending    = flag.String("ending", "idle", "how TestEnding ends: idle or dead-majority")
	check     = flag.Bool("check", false, "run the checker at the end of the test")
	forgetful = flag.Bool("forgetful", false, "erase the StableStore of s2 when it restarts")
)

type server struct {
	*raft.Raft
	id        string
	disk      *disk
	mount     *mount
	transport *raft.NetworkTransport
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
		s := &server{id: id, disk: &disk{logs: raft.NewInmemStore(), stable: raft.NewInmemStore()}}
		c.servers = append(c.servers, s)
		c.start(s)
	}
	for _, s := range c.servers[:len(members.InitialVoters)] {
		c.must(s.BootstrapCluster(initial).Error())
	}
	t.Cleanup(func() {
		for _, s := range c.servers {
			c.stop(s)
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
	config.CommitTimeout, config.TrailingLogs = 500*time.Millisecond, 4
	c.configure(config)
	latency := func() time.Duration { return c.delay(2*time.Millisecond, 200*time.Millisecond) }
	s.mount, s.transport = &mount{InmemStore: s.disk.logs, disk: s.disk, latency: latency}, c.listen(s.id)
	var err error
	s.Raft, err = c.members.NewRaft(config, &raft.MockFSM{}, s.mount, s.mount, s.mount, s.transport)
	c.must(err)
}

func (c *cluster) stop(s *server) {
	c.must(s.Shutdown().Error())
	s.transport.CloseStreams()
}

func (c *cluster) restart(s *server) {
	c.stop(s)
	if *forgetful && s.id == "s2" {
		s.disk.stable = raft.NewInmemStore()
	}
	c.start(s)
}

func (c *cluster) nextCommand() []byte {
	c.commands++
	return fmt.Appendf(nil, "x%d", c.commands)
}

// startScripted starts three servers. Only s1 can time out, so the verdict does not depend on the
// library's random timers.
func startScripted(t *testing.T) *cluster {
	return startCluster(t, rafttrace.Hashicorp{InitialVoters: []string{"s1", "s2", "s3"}}, func(config *raft.Config) {
		if config.LocalID != "s1" {
			config.HeartbeatTimeout, config.ElectionTimeout = time.Hour, time.Hour
		}
	})
}

// TestScript injects a fixed sequence of faults and lets the cluster stabilize after each one.
func TestScript(t *testing.T) {
	if *check {
		rafttrace.Check(t)
	}
	synctest.Test(t, func(t *testing.T) {
		c := startScripted(t)
		s1, s2 := c.servers[0], c.servers[1]
		for _, fault := range []func(){
			func() {},
			func() { c.restart(s2) },
			func() { c.partition("s3") },
			func() { c.must(s1.Snapshot().Error()) },
			func() { c.restart(s1); c.partition() },
		} {
			fault()
			time.Sleep(3 * time.Second)
			for range 5 {
				c.must(s1.Apply(c.nextCommand(), 0).Error())
			}
			time.Sleep(time.Second / 4)
		}
	})
}

// TestEnding commits a command, and then leaves the leader idle or with commands that it cannot commit.
func TestEnding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startScripted(t)
		s1 := c.servers[0]
		time.Sleep(3 * time.Second)
		c.must(s1.Apply(c.nextCommand(), 0).Error())
		if *ending == "dead-majority" {
			c.stop(c.servers[1])
			c.stop(c.servers[2])
			for range 12 {
				s1.Apply(c.nextCommand(), 0)
			}
		}
		time.Sleep(5 * time.Second)
	})
}
