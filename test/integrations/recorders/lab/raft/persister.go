package raft

import "sync"

// Persister simulates a server's stable storage.
type Persister struct {
	mu              sync.Mutex
	state, snapshot []byte
	// afterSave, if set, runs once at the end of the next Save.
	afterSave func()
}

func MakePersister() *Persister { return &Persister{} }

func (ps *Persister) Save(state, snapshot []byte) {
	ps.mu.Lock()
	afterSave := ps.afterSave
	ps.state, ps.snapshot, ps.afterSave = state, snapshot, nil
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

func (ps *Persister) ReadSnapshot() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.snapshot
}

// Copy returns a copy of the current state, which later writes by a crashed server cannot change.
func (ps *Persister) Copy() *Persister {
	return &Persister{state: ps.ReadRaftState(), snapshot: ps.ReadSnapshot()}
}
