package raft

import "sync"

// Persister simulates a server's stable storage.
type Persister struct {
	mu    sync.Mutex
	state []byte
}

func (ps *Persister) Save(state []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.state = state
}

func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.state
}

// Copy returns a copy of the current state, which later writes by a crashed server cannot change.
func (ps *Persister) Copy() *Persister {
	return &Persister{state: ps.ReadRaftState()}
}
