package driver

import (
	"fmt"
	"hash"
	"hash/crc32"
	"math/rand/v2"
	"slices"
)

// Of 1,000 messages, how many are lost, and how many stay in the network to be received again.
const lost, repeated = 50, 50

type cluster struct {
	random   *rand.Rand
	course   hash.Hash32
	options  []string
	servers  []*server
	network  []Message
	cutOff   *server
	steps    int
	commands int
}

func (c *cluster) has(option string) bool { return slices.Contains(c.options, option) }

// settle finishes a step of a server, and sends what it sends.
func (c *cluster) settle(s *server) {
	c.steps++
	if status := s.Status(); status.Leads {
		for _, id := range status.Voters {
			s.knownIn[id] = status.Term
		}
	}
	for _, sent := range s.Settle() {
		fmt.Fprint(c.course, sent.Type, sent.From, sent.To)
		c.network = append(c.network, sent)
	}
	if s.Holds() {
		// It may crash before it applies a change.
		if c.random.IntN(10) == 0 {
			s.Restart()
		}
		c.settle(s)
	}
}

func (c *cluster) do(s *server, call func()) {
	s.Act(call)
	c.settle(s)
}

func (c *cluster) any() *server { return c.servers[c.random.IntN(len(c.servers))] }

// leader returns one of the servers that take themselves for the leader, or nil.
func (c *cluster) leader() *server {
	leaders := slices.DeleteFunc(slices.Clone(c.servers), func(s *server) bool { return !s.Status().Leads })
	if len(leaders) == 0 {
		return nil
	}
	return leaders[c.random.IntN(len(leaders))]
}

func (c *cluster) campaign(s *server) {
	s.LoseContact()
	c.do(s, func() { _ = s.Campaign() })
}

func (c *cluster) request(s *server) {
	c.commands++
	c.do(s, func() { _ = s.Propose(fmt.Appendf(nil, "x%d", c.commands)) })
}

// change asks a leader for other voters: any two at least, or one more or less. It is not asked while
// it would append nothing but an empty entry, nor for a server that it has known in its term and that
// is no voter any more, whose matchIndex the library forgets.
func (c *cluster) change(s *server) {
	status := s.Status()
	voters := status.Voters
	if !status.Settled || !slices.Contains(voters, s.id) {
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
		case !isVoter && s.knownIn[each.id] != status.Term:
			change.Add = append(change.Add, each.id)
			wanted = append(wanted, each.id)
		}
	}
	if slices.Equal(wanted, voters) {
		return
	}
	c.do(s, func() { check(s.ProposeChange(change)) })
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// transfer asks a leader to hand over. It is not asked while the voters change: the library then gives
// it up by itself if the successor is no voter any more.
func (c *cluster) transfer(s *server) {
	to := c.any()
	if to == s || !s.Status().Settled {
		return
	}
	c.do(s, func() { s.TransferLeader(to.id) })
}

// deliver takes a message from the network: mostly one of the oldest, now and then any.
func (c *cluster) deliver() {
	if len(c.network) == 0 {
		return
	}
	chance, reach := c.random.IntN(1000), len(c.network)
	if c.random.IntN(10) > 0 {
		reach = min(reach, 2*len(c.servers))
	}
	at := c.random.IntN(reach)
	got := c.network[at]
	if chance >= repeated {
		c.network = slices.Delete(c.network, at, at+1)
	}
	isCutOff := c.cutOff != nil && (got.From == c.cutOff.id || got.To == c.cutOff.id)
	isLost := isCutOff || chance >= 1000-lost
	if got.Type == "MsgSnap" {
		sender := c.servers[got.From-1]
		c.do(sender, func() { sender.ReportSnapshot(got.To, !isLost) })
	}
	if isLost {
		return
	}
	s := c.servers[got.To-1]
	s.Receive(got.Wire)
	c.settle(s)
}

// step lets one thing happen, to whom it may.
func (c *cluster) step() {
	switch chance := c.random.IntN(1000); {
	case chance < 10:
		if s := c.any(); !s.Status().Leads {
			c.campaign(s)
		}
	case chance < 15:
		s := c.any()
		s.Restart()
		c.settle(s)
	case chance < 18:
		c.cutOff = c.any()
	case chance < 22:
		c.cutOff = nil
	case chance < 30:
		if s := c.any(); !s.Status().Leads {
			s.LoseContact()
		}
	case chance < 40:
		if c.has("Compaction") {
			c.any().Compact()
		}
	case chance < 200:
		if s := c.leader(); s == nil {
			c.deliver()
		} else if chance < 130 {
			c.request(s)
		} else if chance < 145 && (c.has("JointConsensus") || c.has("SingleServerChanges")) {
			c.change(s)
		} else if chance < 152 && c.has("LeadershipTransfer") {
			c.transfer(s)
		} else {
			c.do(s, s.Tick)
		}
	default:
		c.deliver()
	}
}

// run lets a cluster take as many steps as are asked for. The seed decides all that happens.
func run(library Library, size, steps int, seed uint64, options []string) (checksum uint32) {
	c := &cluster{random: rand.New(rand.NewPCG(seed, 0)), course: crc32.NewIEEE(), options: options}
	voters := size
	if c.has("JointConsensus") || c.has("SingleServerChanges") {
		voters = size/2 + 1
	}
	c.servers = startAll(library, size, voters, options)
	for c.steps < steps {
		c.step()
	}
	return c.course.Sum32()
}
