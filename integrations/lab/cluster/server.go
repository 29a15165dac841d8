package cluster

import (
	"reflect"
	"time"
)

// Server is the part of a server that survives a crash, and its state after the last step.
type Server struct {
	ID       int
	Term     int64
	IsLeader bool
	// Raft is the result of Make.
	Raft    reflect.Value
	Service Service
	// Installed is the index of the last snapshot that the service took from applyCh.
	Installed int64
	// Disk has the contents of the persister.
	Disk Disk

	cluster *Cluster
	// process is nil until the first input after a start or a restart.
	process *process
	step    Step
}

// Step describes the outputs of a server's step.
type Step struct {
	Sent []Message
	// IsActive is true if the server sent, persisted or applied anything new.
	IsActive bool
	// crashPoint is the number of writes and sends after which the server crashes, or 0.
	crashPoint int
	outputs    int
}

// mayOutput counts a write or a send. It returns false if the server has crashed by now.
func (s *Step) mayOutput() bool {
	s.outputs++
	return s.crashPoint == 0 || s.outputs <= s.crashPoint
}

// Input is something that happens to a server.
type Input struct {
	// name describes the input in a report.
	name string
	give func(*process)
	// wait lets time pass after the input. It may be nil.
	wait func(*process)
}

// Give runs one step. If crashPoint is positive, the writes and sends after that many have no
// effect, and the caller must restart the server.
func (s *Server) Give(input Input, crashPoint int) Step {
	s.step = Step{crashPoint: crashPoint}
	if s.process == nil {
		s.process = newProcess(s)
	}
	s.process.run(input)
	return s.step
}

// Restart crashes the server, and calls inspect while the server is in the state in which it starts.
//
// Some solutions campaign as soon as their goroutines run, which would make the restart and the
// election a single step. So that state comes from a process that is then abandoned, and the real
// process starts together with its first input.
func (s *Server) Restart(inspect func()) {
	s.step, s.process = Step{}, nil
	newProcess(s).preview(inspect)
}

// Start is a call of the solution's Start. It stores the results in *started.
func Start(command string, started *Started) Input {
	return Input{name: "Start", give: func(p *process) { *started = p.start(command) }}
}

// TakeSnapshot has the service pass its state to the solution's Snapshot.
func TakeSnapshot() Input {
	return Input{name: "Snapshot", give: (*process).takeSnapshot}
}

// PassTime runs the server's clock until the step is active, or for the given time.
func PassTime(limit time.Duration) Input {
	return Input{name: "Make", give: func(*process) {}, wait: func(p *process) {
		p.passTime(limit, func() bool { return p.server.step.IsActive })
	}}
}
