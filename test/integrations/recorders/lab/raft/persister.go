package raft

import "sync"

// Persister simulates a server's stable storage.
type Persister struct {
	mu    sync.Mutex
	state []byte
	// afterSave, if set, runs once at the end of the next Save.
	afterSave func()
}

func (ps *Persister) Save(state []byte) {
	ps.mu.Lock()
	afterSave := ps.afterSave
	ps.state, ps.afterSave = state, nil
	ps.mu.Unlock()
	if afterSave != nil {
		afterSave()
	}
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
