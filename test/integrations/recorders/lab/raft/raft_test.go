package raft

import (
	"flag"
	"math/rand"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"lab/labrpc"
)

var (
	seed   = flag.Int64("seed", 1, "of all that is random: the same gives the same run")
	rounds = flag.Int("rounds", 20, "how often something fails, and clients ask")
)

// What a service sees of its servers.
type cluster struct {
	t          *testing.T
	network    *labrpc.Network
	servers    []*Raft // nil while crashed
	persisters []*Persister
	ends       [][]*labrpc.ClientEnd // ends[i][j]: where i calls j
	cut        []bool                // who is not connected
	applied    [][]interface{}       // by server, since its start
	agreed     []interface{}         // the longest of them
	leaders    map[int]int           // by term
}

func newCluster(t *testing.T, n int) *cluster {
	c := &cluster{t: t, network: labrpc.MakeNetwork(), leaders: map[int]int{}}
	c.servers, c.persisters = make([]*Raft, n), make([]*Persister, n)
	c.ends, c.cut, c.applied = make([][]*labrpc.ClientEnd, n), make([]bool, n), make([][]interface{}, n)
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
	// No two goroutines wake in the same moment: the seed decides who comes first.
	time.Sleep(time.Duration(rand.Intn(int(time.Millisecond))))
}

func (c *cluster) crash(i int) {
	c.connect(i, false)
	c.network.DeleteServer(i)
	c.persisters[i] = c.persisters[i].Copy()
	c.servers[i].Kill()
	c.servers[i] = nil
}

func (c *cluster) connect(i int, yes bool) {
	c.cut[i] = !yes
	for j := range c.servers {
		for _, pair := range [][2]int{{i, j}, {j, i}} {
			if ends := c.ends[pair[0]]; ends != nil {
				c.network.Enable(ends[pair[1]], yes && !c.cut[j])
			}
		}
	}
}

// All servers apply the same commands in the same order.
func (c *cluster) apply(i int, server *Raft, applyCh chan ApplyMsg) {
	for message := range applyCh {
		if c.servers[i] != server {
			continue // crashed
		}
		c.applied[i] = append(c.applied[i], message.Command)
		n := len(c.applied[i])
		if n > len(c.agreed) {
			c.agreed = append(c.agreed, message.Command)
		}
		if message.CommandIndex != n || c.agreed[n-1] != message.Command {
			c.t.Errorf("server %d applies %v at index %d as number %d, where %v was applied before",
				i, message.Command, message.CommandIndex, n, c.agreed[n-1])
		}
	}
}

// A term has one leader at most.
func (c *cluster) leader() *Raft {
	var latest *Raft
	latestTerm := 0
	for i, server := range c.servers {
		if server == nil || c.cut[i] {
			continue
		}
		if term, leads := server.GetState(); leads {
			if other, known := c.leaders[term]; known && other != i {
				c.t.Errorf("servers %d and %d both lead term %d", other, i, term)
			}
			c.leaders[term] = i
			if term > latestTerm {
				latest, latestTerm = server, term
			}
		}
	}
	return latest
}

// A command that is given to a leader often enough is applied by all that are connected.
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
	c.t.Fatalf("no agreement on %d in a minute", command)
}

func (c *cluster) haveApplied(index int, command interface{}) bool {
	for i := range c.servers {
		if !c.cut[i] && (len(c.applied[i]) < index || c.applied[i][index-1] != command) {
			return false
		}
	}
	return true
}

// Servers crash and are cut off, fewer than half of them at a time, and the network loses messages. The test passes if
// clients notice nothing of it.
func TestRaft(t *testing.T) {
	runtime.GOMAXPROCS(1)
	rand.Seed(*seed)
	// Time is virtual: however busy the machine is, a timeout comes when it should.
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3+2*rand.Intn(2))
		for round := 0; round < *rounds; round++ {
			c.network.Reliable(rand.Intn(2) == 0)
			failing := rand.Perm(len(c.servers))[:rand.Intn(len(c.servers)/2+1)]
			for _, i := range failing {
				if rand.Intn(2) == 0 {
					c.crash(i)
				} else {
					c.connect(i, false)
					c.servers[i].Start(1000 + round) // which may lead, and never hear of this again
				}
			}
			for i := 0; i < 3; i++ { // clients that do not wait for each other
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
		for i := range c.servers {
			c.crash(i)
		}
		time.Sleep(time.Minute) // until all goroutines have ended
	})
}
