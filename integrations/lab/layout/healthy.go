package layout

import (
	"fmt"
	"slices"
	"time"

	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
)

// healthyRun drives three servers through a script in which their logs never conflict. It makes terms,
// indexes and IDs differ from each other, so that each variable has a history of its own.
type healthyRun struct {
	observations
	cluster  *cluster.Cluster
	inFlight []cluster.Message
	byCall   map[*cluster.Call]*exchange
	// byContent has the first attempt of each request.
	byContent map[string]*exchange
	// replicated has the commands that have reached a follower.
	replicated map[string]bool
	// reachable lists the servers that can be called.
	reachable []int
	leader    int
	elections int64
	isSettled bool
}

const (
	tick = 10 * time.Millisecond
	// maxTicks ends the script if the solution does not get as far as expected.
	maxTicks = 3000
)

var everyone = []int{0, 1, 2}

func (r *healthyRun) view(id int) view {
	s := r.cluster.Servers[id]
	// A faulty follower may not save the snapshot that it has installed.
	snapshot := max(cluster.DecodeSnapshot(s.Disk.Snapshot).Applied, s.Installed)
	return view{fields.CopyOf(s.Raft), id, s.Service.Applied, snapshot}
}

func (r *healthyRun) give(id int, input cluster.Input) {
	s := r.cluster.Servers[id]
	for _, m := range s.Give(input, 0).Sent {
		r.inFlight = append(r.inFlight, m)
		if m.IsReply {
			e := r.byCall[m.Call]
			e.reply, e.replyTerm, e.recipient = fields.CopyOf(m.Reply), s.Term, r.view(id)
			for _, value := range e.args {
				if text, _ := value.(string); r.cluster.IsCommand(text) {
					r.replicated[text] = true
				}
			}
			continue
		}
		e := &exchange{
			method: m.Method, args: fields.CopyOf(m.Args), from: id, to: m.To,
			term: s.Term, isLeader: s.IsLeader, applied: s.Service.Applied, isSettled: r.isSettled,
			replicated: len(r.replicated),
		}
		r.byCall[m.Call], r.exchanges = e, append(r.exchanges, e)
		content := fmt.Sprint(id, m.To, m.Method, e.args)
		if first, isRetry := r.byContent[content]; isRetry {
			// A retry describes its sender at the time of the first attempt.
			e.isSettled = e.isSettled && e.applied == first.applied
			e.term, e.isLeader, e.applied = first.term, first.isLeader, first.applied
			continue
		}
		r.byContent[content] = e
		// The first request of the run asks for a vote.
		if !s.IsLeader && e.method == r.exchanges[0].method {
			r.candidates = append(r.candidates, r.view(id))
		}
	}
	r.hasPersisted = r.hasPersisted || len(s.Disk.State) > 0
}

// until runs the clock of one server, and lets its calls to the reachable ones succeed. If
// isDone does not become true in time, it notes the goal as unreached and returns false.
func (r *healthyRun) until(goal string, clock int, isDone func() bool) bool {
	for ticks := range maxTicks {
		// Messages take one tick, or a sender that retries at once would never let time pass.
		for range len(r.inFlight) {
			if isDone() {
				return true
			}
			m := r.inFlight[0]
			r.inFlight = r.inFlight[1:]
			if m.From != clock || !slices.Contains(r.reachable, m.To) {
				r.give(m.From, cluster.FailCalls(m.To))
			} else if r.cluster.WhyLost(m) == "" {
				r.give(m.Dest(), cluster.Receive(m))
			}
		}
		if isDone() {
			return true
		}
		r.give(clock, cluster.PassTime(tick))
		// Followers may need time to apply their entries. Their clocks are slow, so that none times out.
		if r.cluster.Servers[clock].IsLeader && ticks%4 == 0 {
			for _, id := range r.reachable {
				r.give(id, cluster.PassTime(tick))
			}
		}
	}
	r.unreached = goal
	return false
}

// campaign lets a server time out in isolation until its term is the highest by some margin.
func (r *healthyRun) campaign(id int, margin int64) bool {
	servers := r.cluster.Servers
	term := max(servers[0].Term, servers[1].Term, servers[2].Term) + margin
	r.reachable, r.isSettled = nil, false
	return r.until("start an election", id, func() bool { return servers[id].Term >= term })
}

// elect makes a server the leader, and then lets it reach only the given followers.
func (r *healthyRun) elect(id int, followers ...int) bool {
	if !r.campaign(id, 3) {
		return false
	}
	r.reachable = everyone
	if !r.until("elect a leader", id, func() bool { return r.cluster.Servers[id].IsLeader }) {
		return false
	}
	if r.leader, r.elections = id, r.elections+1; r.elections <= 2 {
		r.newLeaders = append(r.newLeaders, r.view(id))
	}
	r.reachable = append(followers, id)
	return r.idle()
}

// idle lets a few heartbeats go by.
func (r *healthyRun) idle() bool {
	ticks := 0
	return r.until("", r.leader, func() bool {
		ticks++
		return ticks > 40
	})
}

// replicate starts some commands, and waits until the given followers have applied all commands.
func (r *healthyRun) replicate(count int, followers ...int) bool {
	r.reachable, r.isSettled = append(followers, r.leader), false
	for range count {
		c := command{text: fmt.Sprint("command ", len(r.commands)+1), elections: r.elections}
		if r.give(r.leader, cluster.Start(c.text, &c.Started)); !c.IsLeader || c.Index < 1 {
			// If Start has never worked, the solution has only elections.
			if len(r.commands) > 0 {
				r.unreached = "accept a command"
			}
			return false
		}
		r.commands = append(r.commands, c)
	}
	last := r.commands[len(r.commands)-1].Index
	lags := func(id int) bool { return r.cluster.Servers[id].Service.Applied != last }
	if !r.until("apply a command", r.leader, func() bool { return !slices.ContainsFunc(r.reachable, lags) }) || !r.idle() {
		return false
	}
	r.isSettled = true
	for _, id := range r.reachable {
		s := settled{view: r.view(id)}
		if id == r.leader {
			s.matched = map[int]int64{}
			for _, follower := range followers {
				s.matched[follower] = last
			}
		}
		r.settled = append(r.settled, s)
	}
	return r.idle()
}

func (r *healthyRun) takeSnapshots() bool {
	for _, id := range r.reachable {
		r.give(id, cluster.TakeSnapshot())
	}
	return r.idle() && r.view(r.leader).snapshot > 0
}

// depose has a server with a higher term reject the leader's requests.
func (r *healthyRun) depose(by int) bool {
	if !r.campaign(by, 3) {
		return false
	}
	r.reachable = []int{r.leader, by}
	return r.until("depose an outdated leader", r.leader, func() bool { return !r.cluster.Servers[r.leader].IsLeader })
}

// loseElections has a server that lacks entries ask for votes, first in an old term and then in a new one.
func (r *healthyRun) loseElections(id int) bool {
	servers := r.cluster.Servers
	term := max(servers[0].Term, servers[1].Term, servers[2].Term)
	r.reachable = everyone
	return r.until("agree on a term", id, func() bool {
		return !slices.ContainsFunc(servers, func(s *cluster.Server) bool { return s.Term <= term })
	})
}

// script returns the steps of the run. Each returns false if the solution cannot go on.
func (r *healthyRun) script() []func() bool {
	return []func() bool{
		func() bool { return r.campaign(1, 1) },
		func() bool { return r.elect(1, 0, 2) },
		// A solution that has only elections skips the steps that need a log.
		func() bool { return r.replicate(2, 0, 2) && r.replicate(5, 2) || len(r.commands) == 0 },
		func() bool { return r.depose(2) && r.loseElections(0) && r.elect(2, 1) },
		func() bool { return len(r.settled) > 0 && r.replicate(1, 1) && r.replicate(2, 0, 1) },
		func() bool { return r.replicate(3, 1) && r.takeSnapshots() && r.replicate(1, 1) },
		func() bool { return r.elect(1, 2) && r.replicate(2, 2) },
		func() bool { return r.replicate(1, 0, 2) },
		func() bool { return r.replicate(4, 2) && r.takeSnapshots() && r.replicate(0, 2) },
		func() bool { return r.replicate(2, 0, 2) },
	}
}

// Identify runs the script. It passes the layout so far to onProgress after each step, because a bug
// of the solution can end the process at any time.
func Identify(host *cluster.Host, onProgress func(*Layout)) {
	r := &healthyRun{
		cluster:    host.NewCluster(len(everyone)),
		byCall:     map[*cluster.Call]*exchange{},
		byContent:  map[string]*exchange{},
		replicated: map[string]bool{},
	}
	first := r.cluster.Servers[0]
	first.Restart(func() { r.firstTerm, r.fresh = first.Term, fields.CopyOf(first.Raft) })
	onProgress(r.layout())
	for _, step := range r.script() {
		goesOn := step()
		if onProgress(r.layout()); !goesOn {
			return
		}
	}
}
