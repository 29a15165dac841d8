package driver

import (
	"fmt"
	"hash"
	"hash/crc32"
	"math/rand/v2"
	"slices"
)

// The number of messages per 1,000 that are dropped, and the number that are duplicated.
const lostPer1000, duplicatedPer1000 = 50, 50

type cluster struct {
	random      *rand.Rand
	checksum    hash.Hash32
	options     []string
	log         *TraceLog
	servers     []*server
	network     []Message
	partitioned *server
	steps       int
	commands    int
}

func (c *cluster) has(option string) bool { return slices.Contains(c.options, option) }

// finishStep processes a server's pending work and puts its outgoing messages on the network.
func (c *cluster) finishStep(s *server) {
	c.steps++
	if status := s.Status(); status.IsLeader {
		for _, id := range slices.Concat(status.Voters, status.Learners) {
			s.lastMemberTerm[id] = status.Term
		}
	}
	if c.has("EarlyCrashes") && !s.Paused() {
		c.crashEarly(s)
	}
	for _, sent := range s.ProcessReady() {
		fmt.Fprint(c.checksum, sent.Type, sent.From, sent.To)
		c.network = append(c.network, sent)
	}
	if s.Paused() {
		// Occasionally crash between committing a configuration change and applying it.
		if c.random.IntN(10) == 0 {
			s.Restart()
		}
		c.finishStep(s)
	}
}

// crashEarly occasionally restarts a server that has taken a step but has not persisted it.
func (c *cluster) crashEarly(s *server) {
	switch c.random.IntN(200) {
	case 0:
		c.log.Fault(s.id, "crash before Ready")
		s.Restart()
	case 1:
		s.TakeReady()
		c.log.Fault(s.id, "crash before write")
		s.Restart()
	}
}

func (c *cluster) do(s *server, call func()) {
	s.Act(call)
	c.finishStep(s)
}

func (c *cluster) randomServer() *server { return c.servers[c.random.IntN(len(c.servers))] }

// leader returns a random server that believes it is the leader, or nil if there is none.
func (c *cluster) leader() *server {
	leaders := slices.DeleteFunc(slices.Clone(c.servers), func(s *server) bool { return !s.Status().IsLeader })
	if len(leaders) == 0 {
		return nil
	}
	return leaders[c.random.IntN(len(leaders))]
}

func (c *cluster) campaign(s *server) {
	s.LoseContact()
	c.do(s, func() { _ = s.Campaign() })
}

func (c *cluster) propose(s *server) {
	c.commands++
	c.do(s, func() { _ = s.Propose(fmt.Appendf(nil, "x%d", c.commands)) })
}

// proposeChange asks a leader for a random membership change that leaves at least two voters.
// Without joint consensus, the change adds or removes a single server.
//
// It does nothing if the library might replace the change with an empty entry. It also never adds
// back a server that the leader removed in its current term, because the library forgets that
// server's matchIndex.
func (c *cluster) proposeChange(s *server) {
	status := s.Status()
	voters := status.Voters
	if !status.Stable || !slices.Contains(voters, s.id) {
		return
	}
	if c.has("Learners") && c.random.IntN(2) == 0 {
		c.toggleLearner(s, c.randomServer().id)
		return
	}
	change := Change{Joint: c.has("JointConsensus")}
	wanted := slices.Clone(voters)
	for _, each := range c.servers {
		isVoter := slices.Contains(voters, each.id)
		switch {
		case c.random.IntN(len(c.servers)) > 1 || !change.Joint && !slices.Equal(wanted, voters):
		case isVoter && len(wanted) > 2:
			change.Remove = append(change.Remove, each.id)
			wanted = slices.DeleteFunc(wanted, func(id uint64) bool { return id == each.id })
		case slices.Contains(status.Learners, each.id) || !isVoter && s.lastMemberTerm[each.id] != status.Term:
			change.Add = append(change.Add, each.id)
			wanted = append(wanted, each.id)
		}
	}
	if slices.Equal(wanted, voters) {
		return
	}
	c.do(s, func() { check(s.ProposeChange(change)) })
}

// toggleLearner asks a leader to remove server id if it is a learner, or to add it as a learner if it
// has not been a member in the leader's term.
func (c *cluster) toggleLearner(s *server, id uint64) {
	if status := s.Status(); slices.Contains(status.Learners, id) {
		c.do(s, func() { check(s.ProposeChange(Change{Remove: []uint64{id}})) })
	} else if s.lastMemberTerm[id] != status.Term {
		c.do(s, func() { check(s.ProposeChange(Change{AddLearner: []uint64{id}})) })
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// transfer asks a leader to transfer leadership to a random server. It does nothing during a
// membership change, because the library aborts the transfer if the target is removed.
func (c *cluster) transfer(s *server) {
	to := c.randomServer()
	if to == s || !s.Status().Stable {
		return
	}
	c.do(s, func() { s.TransferLeader(to.id) })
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
	isPartitioned := c.partitioned != nil && (msg.From == c.partitioned.id || msg.To == c.partitioned.id)
	isLost := isPartitioned || chance >= 1000-lostPer1000
	isSameLink := func(other Message) bool { return other.From == msg.From && other.To == msg.To }
	switch {
	case isPartitioned:
		c.log.Fault(msg.To, "partition")
	case isLost:
		c.log.Fault(msg.To, "loss")
	case chance < duplicatedPer1000:
		c.log.Fault(msg.To, "duplication")
	case slices.ContainsFunc(c.network[:at], isSameLink):
		c.log.Fault(msg.To, "reordering")
	}
	if msg.Type == "MsgSnap" {
		sender := c.servers[msg.From-1]
		c.do(sender, func() { sender.ReportSnapshot(msg.To, !isLost) })
	}
	if isLost {
		return
	}
	s := c.servers[msg.To-1]
	s.Receive(msg.Wire)
	c.finishStep(s)
}

// step performs one random event, such as a timeout, crash, partition, or message delivery.
func (c *cluster) step() {
	switch chance := c.random.IntN(1000); {
	case chance < 10:
		if s := c.randomServer(); !s.Status().IsLeader {
			c.campaign(s)
		}
	case chance < 15:
		s := c.randomServer()
		s.Restart()
		c.finishStep(s)
	case chance < 18:
		c.partitioned = c.randomServer()
	case chance < 22:
		c.partitioned = nil
	case chance < 30:
		if s := c.randomServer(); !s.Status().IsLeader {
			s.LoseContact()
		}
	case chance < 40:
		if c.has("Compaction") {
			c.randomServer().Compact()
		}
	case chance < 200:
		if s := c.leader(); s == nil {
			c.deliver()
		} else if chance < 130 {
			c.propose(s)
		} else if chance < 145 && (c.has("JointConsensus") || c.has("SingleServerChanges")) {
			c.proposeChange(s)
		} else if chance < 152 && c.has("LeadershipTransfer") {
			c.transfer(s)
		} else {
			c.do(s, s.Tick)
		}
	default:
		c.deliver()
	}
}

// run runs a cluster for the given number of steps and returns a checksum of the messages sent. The
// seed determines the entire run.
func run(library Library, size, steps int, seed uint64, options []string, log *TraceLog) (checksum uint32) {
	c := &cluster{random: rand.New(rand.NewPCG(seed, 0)), checksum: crc32.NewIEEE(), options: options, log: log}
	voters := size
	if c.has("JointConsensus") || c.has("SingleServerChanges") {
		voters = size/2 + 1
	}
	c.servers = startAll(library, size, voters, options, log)
	for c.steps < steps {
		c.step()
	}
	return c.checksum.Sum32()
}
