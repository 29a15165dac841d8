package cluster

import (
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"raftconformance/lab/stacks"
	"raftconformance/lab/sync"
)

// process is a server from its start until its next crash. Go cannot kill goroutines, but those of
// an abandoned process never run again, because its clock has stopped.
type process struct {
	server *Server
	// raft is the result of Make, and is invalid until the first step.
	raft      reflect.Value
	persister reflect.Value
	// peers maps each *labrpc.ClientEnd to the ID of its server.
	peers map[any]int

	// jobs and done connect the bubble with the goroutine that drives the cluster.
	jobs chan func()
	done chan struct{}
	// wake tells passTime that its condition may have changed.
	wake chan struct{}
}

// running is the process whose step is in progress.
var running atomic.Pointer[process]

func newProcess(s *Server) *process {
	p := &process{server: s, peers: map[any]int{}, jobs: make(chan func()), done: make(chan struct{})}
	go synctest.Test(s.cluster.host.T, func(*testing.T) {
		p.wake = make(chan struct{}, 1)
		// The channel is from outside the bubble, so no time passes while this loop waits.
		for job := range p.jobs {
			job()
			p.done <- struct{}{}
		}
	})
	return p
}

func (p *process) inBubble(job func()) {
	running.Store(p)
	progress.Add(1)
	p.jobs <- job
	<-p.done
	running.Store(nil)
}

// notify wakes passTime.
func (p *process) notify() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// activate marks the current step as active.
func (p *process) activate() {
	p.server.step.IsActive = true
	p.notify()
}

// passTime advances the clock until isOver returns true, or by the limit. It returns isOver().
func (p *process) passTime(limit time.Duration, isOver func() bool) bool {
	// Waking up now and then tells the watchdog that the clock still runs.
	const interval = 500 * time.Millisecond
	end := time.Now().Add(limit)
	for synctest.Wait(); !isOver() && time.Now().Before(end); synctest.Wait() {
		progress.Add(1)
		select {
		case <-p.wake:
		case <-time.After(min(interval, time.Until(end))):
		}
	}
	return isOver()
}

// maxCallTime is the time after which a call into the solution counts as blocked forever.
const maxCallTime = 5 * time.Second

// call runs a function of the solution until it returns and the server is idle. Time passes only if
// the function needs that, for example because it waits for a goroutine that polls. The first call
// also starts the server.
func (p *process) call(name string, function func()) {
	var goroutine string
	hasReturned := false
	go func() {
		goroutine = stacks.CurrentID()
		if !p.raft.IsValid() {
			// The input goes before the goroutines that Make starts, which may campaign at once.
			sync.Favor(goroutine)
			p.boot()
		}
		function()
		hasReturned = true
		p.notify()
	}()
	synctest.Wait()
	sync.Favor("")
	if synctest.Wait(); hasReturned {
		return
	}
	p.reportSlowHolder(name, goroutine)
	if !p.passTime(maxCallTime, func() bool { return hasReturned }) {
		p.reportDeadlock(name, goroutine)
	}
}

// run takes one step.
func (p *process) run(input Input) {
	p.inBubble(func() {
		p.call(input.name, func() { input.give(p) })
		if input.wait != nil {
			input.wait(p)
		}
		p.call("GetState", p.getState)
	})
}

// preview calls inspect on a new process before its goroutines run, and then discards its outputs.
func (p *process) preview(inspect func()) {
	disk := p.server.Disk
	p.inBubble(func() {
		p.call("Make", func() {
			p.getState()
			inspect()
		})
	})
	p.server.Disk = disk
}

// boot calls Make.
func (p *process) boot() {
	s := p.server
	makeRaft := reflect.ValueOf(s.cluster.host.Make)
	peers := reflect.MakeSlice(makeRaft.Type().In(0), 0, 0)
	for id := range s.cluster.Servers {
		end := reflect.New(peers.Type().Elem().Elem())
		p.peers[end.Interface()] = id
		peers = reflect.Append(peers, end)
	}
	p.restorePersister()
	s.Service = DecodeSnapshot(s.Disk.Snapshot)
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	made := invoke(makeRaft, peers.Interface(), s.ID, p.persister.Interface(), applyCh.Interface())
	p.raft = reflect.ValueOf(made[0].Interface())
	s.Raft = p.raft
	go p.serve(applyCh)
}

func (p *process) getState() {
	results := invoke(p.raft.MethodByName("GetState"))
	p.server.Term, p.server.IsLeader = results[0].Int(), results[1].Bool()
}
