package raft

import (
	"flag"
	"math/rand"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"lab/labrpc"
)

var (
	seed   = flag.Int64("seed", 1, "random seed; the same seed reproduces the same run")
	rounds = flag.Int("rounds", 20, "number of rounds of faults and client requests")

	snapshotEvery = flag.Int("snapshot-every", 0, "number of entries between snapshots, or 0 for none")
	kills         = flag.Bool("kills", false, "crash servers between persisting a step and recording it")
	ending        = flag.String("ending", "", "run without random faults, and end as idle or dead-majority")
)

func init() {
	flag.BoolVar(&useHelpers, "helpers", false, "make RPCs in helper goroutines")
	flag.BoolVar(&useNoOps, "no-ops", false, "begin each term with a no-op entry")
}

// cluster runs a set of servers and observes them only through their public API.
type cluster struct {
	t           *testing.T
	network     *labrpc.Network
	servers     []*Raft // nil while the server is down
	persisters  []*Persister
	ends        [][]*labrpc.ClientEnd // ends[i][j] is server i's endpoint for calling server j
	partitioned []bool                // whether each server is cut off from the network
	applied     [][]interface{}       // commands applied by each server since it last started
	agreed      []interface{}         // longest sequence of commands applied by any server
	leaders     map[int]int           // term -> leader
}

func newCluster(t *testing.T, n int) *cluster {
	c := &cluster{t: t, network: labrpc.MakeNetwork(), leaders: map[int]int{}}
	c.servers, c.persisters = make([]*Raft, n), make([]*Persister, n)
	c.ends, c.partitioned, c.applied = make([][]*labrpc.ClientEnd, n), make([]bool, n), make([][]interface{}, n)
	for i := range c.servers {
		c.persisters[i] = &Persister{}
		c.start(i)
	}
	return c
}

func (c *cluster) start(i int) {
	c.ends[i] = make([]*labrpc.ClientEnd, len(c.servers))
	for j := range c.servers {
		c.ends[i][j] = c.network.MakeEnd(j)
	}
	applyCh := make(chan ApplyMsg)
	c.applied[i] = nil
	c.servers[i] = Make(c.ends[i], i, c.persisters[i], applyCh)
	go c.apply(i, c.servers[i], applyCh)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(c.servers[i]))
	c.network.AddServer(i, server)
	c.connect(i, true)
	// Stagger the servers' timers, so that the seed alone determines which goroutine runs first.
	time.Sleep(time.Duration(rand.Intn(int(time.Millisecond))))
}

func (c *cluster) crash(i int) {
	c.connect(i, false)
	c.network.DeleteServer(i)
	c.persisters[i] = c.persisters[i].Copy()
	c.servers[i].Kill()
	c.servers[i] = nil
}

// crashAfterSave crashes a server in its next step that persists state, before that step is recorded.
func (c *cluster) crashAfterSave(i int) {
	server := c.servers[i]
	c.persisters[i].afterSave = func() {
		c.connect(i, false)
		c.network.DeleteServer(i)
		c.persisters[i], c.servers[i] = c.persisters[i].Copy(), nil
		go server.Kill() // the server still holds its mutex
	}
}

func (c *cluster) connect(i int, connected bool) {
	c.partitioned[i] = !connected
	for j := range c.servers {
		for _, pair := range [][2]int{{i, j}, {j, i}} {
			if ends := c.ends[pair[0]]; ends != nil {
				c.network.Enable(ends[pair[1]], connected && !c.partitioned[j])
			}
		}
	}
}

// apply consumes a server's applyCh and checks that all servers apply the same commands in the same
// order.
func (c *cluster) apply(i int, server *Raft, applyCh chan ApplyMsg) {
	for message := range applyCh {
		if c.servers[i] != server {
			continue // this instance has crashed
		}
		if message.SnapshotValid {
			c.applied[i] = slices.Clone(c.agreed[:message.SnapshotIndex])
			continue
		}
		c.applied[i] = append(c.applied[i], message.Command)
		n := len(c.applied[i])
		if n > len(c.agreed) {
			c.agreed = append(c.agreed, message.Command)
		}
		if message.CommandIndex != n || c.agreed[n-1] != message.Command {
			c.t.Errorf("server %d applied %v with index %d; expected index %d and command %v",
				i, message.Command, message.CommandIndex, n, c.agreed[n-1])
		}
		if *snapshotEvery > 0 && n%*snapshotEvery == 0 {
			server.Snapshot(n, []byte("state"))
		}
	}
}

// leader returns the connected leader with the highest term, or nil if there is none. It also
// checks that no term has two leaders.
func (c *cluster) leader() *Raft {
	var latest *Raft
	latestTerm := 0
	for i, server := range c.servers {
		if server == nil || c.partitioned[i] {
			continue
		}
		if term, isLeader := server.GetState(); isLeader {
			if other, known := c.leaders[term]; known && other != i {
				c.t.Errorf("servers %d and %d were both leader in term %d", other, i, term)
			}
			c.leaders[term] = i
			if term > latestTerm {
				latest, latestTerm = server, term
			}
		}
	}
	return latest
}

// agree submits a command, retrying as needed, until every connected server has applied it. It
// fails the test after one minute.
func (c *cluster) agree(command int) {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if leader := c.leader(); leader != nil {
			index, _, _ := leader.Start(command)
			for wait := 0; wait < 100 && index > 0; wait++ {
				time.Sleep(20 * time.Millisecond)
				if c.haveApplied(index, command) {
					return
				}
			}
		}
	}
	c.t.Fatalf("command %d was not applied by all connected servers within one minute", command)
}

func (c *cluster) haveApplied(index int, command interface{}) bool {
	for i := range c.servers {
		if !c.partitioned[i] && (len(c.applied[i]) < index || c.applied[i][index-1] != command) {
			return false
		}
	}
	return true
}

// stop crashes the remaining servers and waits for all goroutines to exit.
func (c *cluster) stop() {
	for i, server := range c.servers {
		if server != nil {
			c.crash(i)
		}
	}
	time.Sleep(time.Minute)
}

// runEnding commits a command, and then leaves the leader idle or with commands that it cannot commit.
func runEnding(t *testing.T) {
	c := newCluster(t, 3)
	c.network.Reliable(true)
	c.agree(0)
	if leader := c.leader(); *ending == "dead-majority" {
		for i, server := range c.servers {
			if server != leader {
				c.crash(i)
			}
		}
		for command := 1; command <= 12; command++ {
			leader.Start(command)
		}
	}
	time.Sleep(3 * time.Second)
	c.stop()
}

// TestRaft crashes or partitions a minority of the servers in each round, often on an unreliable
// network. Like the course's tests, it checks only behavior that is visible to clients.
func TestRaft(t *testing.T) {
	runtime.GOMAXPROCS(1)
	rand.Seed(*seed)
	// Use virtual time, so that timeouts do not depend on the machine's load.
	synctest.Test(t, func(t *testing.T) {
		if *ending != "" {
			runEnding(t)
			return
		}
		c := newCluster(t, 3+2*rand.Intn(2))
		for round := 0; round < *rounds; round++ {
			c.network.Reliable(rand.Intn(2) == 0)
			failing := rand.Perm(len(c.servers))[:rand.Intn(len(c.servers)/2+1)]
			for _, i := range failing {
				if *kills {
					c.crashAfterSave(i)
				} else if rand.Intn(2) == 0 {
					c.crash(i)
				} else {
					c.connect(i, false)
					c.servers[i].Start(1000 + round) // a partitioned leader cannot commit this entry
				}
			}
			for i := 0; i < 3; i++ { // submit commands without waiting for them to commit
				if leader := c.leader(); leader != nil {
					leader.Start(10000 + 10*round + i)
				}
				time.Sleep(time.Duration(rand.Intn(int(20 * time.Millisecond))))
			}
			c.agree(round)
			for _, i := range failing {
				if c.servers[i] == nil {
					c.start(i)
				}
				c.connect(i, true)
			}
		}
		c.network.Reliable(true)
		c.agree(*rounds)
		c.stop()
	})
}
