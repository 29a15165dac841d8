// Package cluster runs RawNodes in one goroutine, with the Ready loop of the library's README.
package cluster

import (
	"fmt"
	"io"
	"log"
	"os"
	"slices"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Node is a RawNode whose state machine is a list of commands. It rebuilds that list from its log.
type Node struct {
	*raft.RawNode
	Commands   []string
	Applied    uint64
	ReadStates []raft.ReadState
	// CrashesBeforeHardState makes the node crash once, after it has written a Ready's entries.
	CrashesBeforeHardState bool

	id      uint64
	storage *raft.MemoryStorage
	synced  *pb.HardState // the HardState as of the last Ready with MustSync
	latest  *pb.HardState
}

// Require exits with 2 unless the setup has worked.
func Require(holds bool, expectation string) {
	if !holds {
		fmt.Fprintln(os.Stderr, "setup failed: expected that", expectation)
		os.Exit(2)
	}
}

func check(err error) { Require(err == nil, fmt.Sprint("a call succeeds, but got: ", err)) }

// Conclude exits with 1 if the bug has occurred, and otherwise with 0.
func Conclude(hasOccurred bool, symptom string) {
	if hasOccurred {
		fmt.Println("REPRODUCED:", symptom)
		os.Exit(1)
	}
	fmt.Println("not reproduced")
}

// Restart simulates a power failure, which loses any HardState that did not have to be synced.
func (n *Node) Restart() {
	*n = Node{id: n.id, storage: n.storage, synced: n.synced, latest: n.synced}
	check(n.storage.SetHardState(n.synced))
	var err error
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: n.id, ElectionTick: 10, HeartbeatTick: 1, Storage: n.storage, MaxSizePerMsg: 4096, MaxInflightMsgs: 256,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	check(err)
}

// ProcessReady handles one Ready, and returns the messages to send.
func (n *Node) ProcessReady() []*pb.Message {
	ready := n.Ready()
	check(n.storage.Append(ready.Entries))
	if n.CrashesBeforeHardState && len(ready.Entries) > 0 {
		n.Restart()
		return nil
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		n.latest = ready.HardState
		check(n.storage.SetHardState(n.latest))
	}
	if ready.MustSync {
		n.synced = n.latest
	}
	for _, entry := range ready.CommittedEntries {
		if entry.GetType() == pb.EntryConfChange {
			change := &pb.ConfChange{}
			check(proto.Unmarshal(entry.GetData(), change))
			n.ApplyConfChange(change)
		} else if len(entry.GetData()) > 0 {
			n.Commands = append(n.Commands, string(entry.GetData()))
		}
		n.Applied = entry.GetIndex()
	}
	n.ReadStates = append(n.ReadStates, ready.ReadStates...)
	n.Advance(ready)
	return ready.Messages
}

// CanRead reports whether the node has a ReadState, and has applied its log through that index.
func (n *Node) CanRead() bool { return len(n.ReadStates) > 0 && n.ReadStates[0].Index <= n.Applied }

// Cluster is a set of nodes and their network.
type Cluster struct {
	// Nodes is indexed by ID, so its first element is nil.
	Nodes []*Node
	// Partitioned lists the nodes that can reach only each other.
	Partitioned []uint64
}

// Start creates the nodes 1 through size, bootstraps the first ones as voters, and elects node 1.
func Start(voters, size uint64) *Cluster {
	c, peers := &Cluster{Nodes: []*Node{nil}}, []raft.Peer{}
	for id := range voters {
		peers = append(peers, raft.Peer{ID: id + 1})
	}
	for id := range size {
		n := &Node{id: id + 1, storage: raft.NewMemoryStorage(), synced: &pb.HardState{}}
		n.Restart()
		if id < voters {
			check(n.Bootstrap(peers))
		}
		c.Nodes = append(c.Nodes, n)
	}
	c.Settle()
	c.Campaign(1)
	return c
}

// Settle delivers messages, in order and at most once, until no node has any work left.
func (c *Cluster) Settle() {
	for {
		at := slices.IndexFunc(c.Nodes, func(n *Node) bool { return n != nil && n.HasReady() })
		if at < 0 {
			return
		}
		for _, m := range c.Nodes[at].ProcessReady() {
			if slices.Contains(c.Partitioned, m.GetFrom()) == slices.Contains(c.Partitioned, m.GetTo()) {
				_ = c.Nodes[m.GetTo()].Step(proto.CloneOf(m)) // A response from an unknown node is rejected.
			}
		}
	}
}

// Campaign makes a node start an election.
func (c *Cluster) Campaign(id uint64) {
	check(c.Nodes[id].Campaign())
	c.Settle()
}

// Heartbeat makes a leader send heartbeats.
func (c *Cluster) Heartbeat(id uint64) {
	c.Nodes[id].Tick()
	c.Settle()
}

// Write proposes a command on a node, and requires that the node applies it.
func (c *Cluster) Write(id uint64, command string) {
	n := c.Nodes[id]
	check(n.Propose([]byte(command)))
	c.Settle()
	Require(slices.Contains(n.Commands, command), command+" is applied")
}

// Change proposes a membership change on node 1.
func (c *Cluster) Change(kind pb.ConfChangeType, id uint64) {
	check(c.Nodes[1].ProposeConfChange(&pb.ConfChange{Type: kind.Enum(), NodeId: new(id)}))
	c.Settle()
	c.Heartbeat(1)
}
