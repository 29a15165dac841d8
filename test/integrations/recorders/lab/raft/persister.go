package raft

import "sync"

// Persister is the disk of a server.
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

// Copy is the disk as it is now; what a crashed server still writes does not reach it.
func (ps *Persister) Copy() *Persister {
	return &Persister{state: ps.ReadRaftState()}
}
