package main

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/etcd/node"
)

// The number of messages per 1,000 that are dropped, and the number that are duplicated.
const lostPer1000, duplicatedPer1000 = 50, 50

type cluster struct {
	random      *rand.Rand
	options     []string
	log         *traceLog
	servers     []*node.Node
	network     []*pb.Message
	partitioned uint64
	steps       int
}

func (c *cluster) has(option string) bool { return slices.Contains(c.options, option) }

// finishStep processes a server's pending work and puts its outgoing messages on the network.
// Occasionally, the server crashes first or in between.
func (c *cluster) finishStep(s *node.Node) {
	c.steps++
	if c.has("Kills") {
		switch chance := c.random.IntN(100); {
		case chance < 15:
			return // The next Ready combines several steps.
		case chance < 19 && s.HasReady():
			s.KillDuringFlush(c.random.Float64())
			s.Restart()
		}
	}
	switch c.random.IntN(200) {
	case 0:
		c.log.fault(s.ID, "crash before Ready")
		s.Restart()
	case 1:
		if s.HasReady() {
			s.Ready()
		}
		c.log.fault(s.ID, "crash before write")
		s.Restart()
	case 2:
		c.network = append(c.network, s.Process(1)...)
		c.log.fault(s.ID, "crash before apply")
		s.Restart()
	}
	c.network = append(c.network, s.Process(0)...)
}

func (c *cluster) randomServer() *node.Node { return c.servers[c.random.IntN(len(c.servers))] }

// leader returns a random server that believes it is the leader, or nil if there is none.
func (c *cluster) leader() *node.Node {
	leaders := slices.DeleteFunc(slices.Clone(c.servers), func(s *node.Node) bool { return !s.IsLeader() })
	if len(leaders) == 0 {
		return nil
	}
	return leaders[c.random.IntN(len(leaders))]
}

// randomChange returns a membership change that leaves at least two voters, as the library's
// documentation recommends. The change may be empty.
func (c *cluster) randomChange(current *pb.ConfState) node.Change {
	voters := current.GetVoters()
	if id := c.randomServer().ID; c.has("Learners") && !slices.Contains(voters, id) && c.random.IntN(2) == 0 {
		if slices.Contains(current.GetLearners(), id) {
			return node.Change{Remove: []uint64{id}}
		}
		return node.Change{AddLearner: []uint64{id}}
	}
	change := node.Change{Joint: c.has("JointConsensus")}
	for _, s := range c.servers {
		switch {
		case c.random.IntN(len(c.servers)) > 1 || !change.Joint && len(change.Add)+len(change.Remove) > 0:
		case !slices.Contains(voters, s.ID):
			change.Add = append(change.Add, s.ID)
		case len(voters)+len(change.Add)-len(change.Remove) > 2:
			change.Remove = append(change.Remove, s.ID)
		}
	}
	return change
}

// lead gives a random input to a leader, which may drop it.
func (c *cluster) lead(s *node.Node) {
	switch chance := c.random.IntN(160); {
	case chance < 90:
		s.Trace.Act(func() { _ = s.Propose(fmt.Append(nil, "x", c.steps)) })
	case chance < 105 && (c.has("JointConsensus") || c.has("SingleServerChanges")):
		if change := c.randomChange(s.Disk.Configuration); len(change.Add)+len(change.AddLearner)+len(change.Remove) > 0 {
			_ = s.ProposeChange(change)
		}
	case chance < 112 && c.has("LeadershipTransfer"):
		s.Trace.Act(func() { s.TransferLeader(c.randomServer().ID) })
	default:
		s.Trace.Act(s.Tick)
	}
	c.finishStep(s)
}

// deliver picks an in-flight message and delivers, duplicates, or drops it. It usually picks one of
// the oldest messages, but one time in ten it can pick any message.
func (c *cluster) deliver() {
	if len(c.network) == 0 {
		return
	}
	chance, window := c.random.IntN(1000), len(c.network)
	if c.random.IntN(10) > 0 {
		window = min(window, 2*len(c.servers))
	}
	at := c.random.IntN(window)
	msg := c.network[at]
	if chance >= duplicatedPer1000 {
		c.network = slices.Delete(c.network, at, at+1)
	}
	from, to := msg.GetFrom(), msg.GetTo()
	isPartitioned := from == c.partitioned || to == c.partitioned
	isLost := isPartitioned || chance >= 1000-lostPer1000
	isSameLink := func(other *pb.Message) bool { return other.GetFrom() == from && other.GetTo() == to }
	switch {
	case isPartitioned:
		c.log.fault(to, "partition")
	case isLost:
		c.log.fault(to, "loss")
	case chance < duplicatedPer1000:
		c.log.fault(to, "duplication")
	case slices.ContainsFunc(c.network[:at], isSameLink):
		c.log.fault(to, "reordering")
	}
	if msg.GetType() == pb.MsgSnap {
		status := raft.SnapshotFinish
		if isLost {
			status = raft.SnapshotFailure
		}
		c.servers[from-1].Trace.Act(func() { c.servers[from-1].ReportSnapshot(to, status) })
	}
	if !isLost {
		_ = c.servers[to-1].Trace.Step(proto.CloneOf(msg))
		c.finishStep(c.servers[to-1])
	}
}

// step performs one random event, such as a timeout, crash, partition, or message delivery.
func (c *cluster) step() {
	switch chance, s, leader := c.random.IntN(1000), c.randomServer(), c.leader(); {
	case chance < 10:
		s.Trace.Act(func() { _ = s.Campaign() })
		c.finishStep(s)
	case chance < 15:
		s.Restart()
		c.finishStep(s)
	case chance < 18:
		c.partitioned = s.ID
	case chance < 22:
		c.partitioned = raft.None
	case chance < 30 && !s.IsLeader():
		s.SkipElectionTimeout()
	case chance < 40 && c.has("Compaction"):
		s.Compact()
	case chance < 200 && leader != nil:
		c.lead(leader)
	default:
		c.deliver()
	}
}
