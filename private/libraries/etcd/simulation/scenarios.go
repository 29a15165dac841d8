package main

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/adapter"
	"raft-conformance/libraries/etcd/node"
)

// scenarios are fixed schedules for testing the recorder.
var scenarios = map[string]func(*cluster){
	// A new leader replaces an entry that s2 has acknowledged, and a kill loses the line of that step.
	// This needs five servers.
	"overwritten-entry": func(c *cluster) {
		s2 := c.replicateOnlyToS2()
		c.campaign(c.servers[2], func(m *pb.Message) bool { return m.GetTo() > 2 })
		_ = s2.Trace.Step(c.network[slices.IndexFunc(c.network, func(m *pb.Message) bool {
			return m.GetTo() == 2 && m.GetType() == pb.MsgApp && m.GetFrom() == 3
		})])
		s2.KillDuringFlush(0)
		s2.Restart()
	},
	// A server replays a log that ends with a membership change. This needs five servers and Reapply.
	"replayed-change": func(c *cluster) {
		s1 := c.servers[0]
		c.campaign(s1, toAll)
		adapter.Check(s1.ProposeChange(node.Change{AddLearner: []uint64{5}}))
		c.settle(s1, toAll)
		s1.Restart()
		s1.Process(0)
	},
	// The leader retries a change until it is at an index at which no server rejects it. Then s3 applies
	// all attempts at once. This needs five servers, and Rejects or RejectsAlone.
	"retried-change": func(c *cluster) {
		s1 := c.servers[0]
		withoutS3 := func(m *pb.Message) bool { return m.GetTo() != 3 }
		c.campaign(s1, toAll)
		for !slices.Contains(s1.Disk.Configuration.GetLearners(), 5) {
			adapter.Check(s1.ProposeChange(node.Change{AddLearner: []uint64{5}}))
			c.settle(s1, withoutS3)
		}
		c.network = nil
		s1.Trace.Act(s1.Tick)
		c.settle(s1, toAll)
	},
	// Like retried-change, but each attempt to add a voter has its own leader. This needs Rejects.
	"retried-by-others": func(c *cluster) { c.retryWithOtherLeaders(toAll) },
	// The same, but s1 crashes before it learns that its attempt is committed.
	"retried-without-proposer": func(c *cluster) {
		c.retryWithOtherLeaders(func(m *pb.Message) bool { return m.GetTo() != 1 })
	},
	// A joint change replaces s3 with s4. This needs five servers and JointConsensus.
	"replacement": func(c *cluster) {
		s1 := c.servers[0]
		c.campaign(s1, toAll)
		adapter.Check(s1.ProposeChange(node.Change{Joint: true, Add: []uint64{4}, Remove: []uint64{3}}))
		c.settle(s1, toAll)
	},
	"forgotten-vote": func(c *cluster) {
		s2 := c.replicateOnlyToS2()
		state := s2.BasicStatus()
		adapter.Check(s2.Disk.SetHardState(&pb.HardState{Term: state.Term, Commit: state.Commit}))
		s2.Restart()
	},
	"forgotten-entry": func(c *cluster) {
		s2 := c.replicateOnlyToS2()
		last := adapter.Must(s2.Disk.LastIndex())
		// Writing an entry again discards the entries after it.
		adapter.Check(s2.Disk.Append(adapter.Must(s2.Disk.Entries(last-1, last, 0))))
		s2.Restart()
	},
	"idle":          func(c *cluster) { c.endWith(0, toAll) },
	"dead-majority": func(c *cluster) { c.endWith(12, func(*pb.Message) bool { return false }) },
}

func toAll(*pb.Message) bool { return true }

// settle processes the pending work of s, and delivers messages until none of them is allowed.
func (c *cluster) settle(s *node.Node, allows func(*pb.Message) bool) {
	c.network = append(c.network, s.Process(0)...)
	if at := slices.IndexFunc(c.network, allows); at >= 0 {
		m := c.network[at]
		c.network = slices.Delete(c.network, at, at+1)
		_ = c.servers[m.GetTo()-1].Trace.Step(m)
		c.settle(c.servers[m.GetTo()-1], allows)
	}
}

func (c *cluster) campaign(s *node.Node, allows func(*pb.Message) bool) {
	s.Trace.Act(func() { adapter.Check(s.Campaign()) })
	c.settle(s, allows)
}

// retryWithOtherLeaders has s1 propose to add s4. Then s2 and s3 take turns as the leader, and repeat
// the proposal until it takes effect. After the first election, only the allowed messages arrive.
func (c *cluster) retryWithOtherLeaders(allows func(*pb.Message) bool) {
	s := c.servers[0]
	c.campaign(s, toAll)
	for attempt := 0; !slices.Contains(s.Disk.Configuration.GetVoters(), 4); attempt++ {
		adapter.Check(s.ProposeChange(node.Change{Add: []uint64{4}, Joint: c.has("JointConsensus")}))
		c.settle(s, allows)
		s = c.servers[1+attempt%2]
		c.campaign(s, allows)
		// These commands move the attempts to indexes with different remainders.
		s.Trace.Act(func() { adapter.Check(s.Propose([]byte("x"))) })
		s.Trace.Act(func() { adapter.Check(s.Propose([]byte("y"))) })
		c.settle(s, allows)
	}
}

// replicateOnlyToS2 elects s1 and makes it append an entry that only s2 receives. It returns s2.
func (c *cluster) replicateOnlyToS2() *node.Node {
	s1 := c.servers[0]
	c.campaign(s1, toAll)
	s1.Trace.Act(func() { adapter.Check(s1.Propose([]byte("x"))) })
	c.settle(s1, func(m *pb.Message) bool { return m.GetTo() == 2 })
	c.network = nil
	return c.servers[1]
}

// endWith elects s1 and commits a command. Then s1 appends more commands and sends heartbeats, while
// only the allowed messages arrive.
func (c *cluster) endWith(commands int, allows func(*pb.Message) bool) {
	s1 := c.servers[0]
	propose := func() { adapter.Check(s1.Propose([]byte("x"))) }
	c.campaign(s1, toAll)
	s1.Trace.Act(propose)
	c.settle(s1, toAll)
	for range commands {
		s1.Trace.Act(propose)
		c.settle(s1, allows)
	}
	for range 20 {
		s1.Trace.Act(s1.Tick)
		c.settle(s1, allows)
	}
}

// runSteadily elects s1, which sends heartbeats. It commits a command before every second heartbeat,
// until it has done the given number of writes.
func (c *cluster) runSteadily(heartbeats, writes int) {
	s1 := c.servers[0]
	c.campaign(s1, toAll)
	for k := range heartbeats {
		if k%2 == 0 && k/2 < writes {
			s1.Trace.Act(func() { adapter.Check(s1.Propose([]byte("x"))) })
			c.settle(s1, toAll)
		}
		s1.Trace.Act(s1.Tick)
		c.settle(s1, toAll)
	}
}
