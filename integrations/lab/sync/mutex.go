package sync

import (
	"fmt"
	"path"
	"runtime"
	"sync"

	"raftconformance/lab/stacks"
)

// Holder is the goroutine that last acquired a lock.
type Holder struct {
	Goroutine string
	caller    [1]uintptr
}

// Position returns the position at which the goroutine acquired the lock, such as "raft.go:12".
func (h Holder) Position() string {
	frame, _ := runtime.CallersFrames(h.caller[:]).Next()
	return fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line)
}

// guard protects every lock and waiting. A single one is enough, because the adapter uses one core.
var guard sync.Mutex

// waiting maps the ID of a goroutine to the lock that it waits for.
var waiting = map[string]*lock{}

// Blocker returns the holder of the lock that a goroutine waits for, if it waits for one.
func Blocker(goroutine string) (Holder, bool) {
	guard.Lock()
	defer guard.Unlock()
	if l, ok := waiting[goroutine]; ok {
		return l.holder, true
	}
	return Holder{}, false
}

// favored is the ID of the only goroutine that may take locks, or "" if all may.
var favored string

var favorEnded = sync.NewCond(&guard)

// Favor makes all other goroutines wait for their next lock, as if they were not scheduled.
// The ID "" ends that.
func Favor(goroutine string) {
	guard.Lock()
	defer guard.Unlock()
	favored = goroutine
	favorEnded.Broadcast()
}

type lock struct {
	released       sync.Cond
	holder         Holder
	isWriteLocked  bool
	readers        int
	waitingWriters int
}

func (l *lock) isFree(forWriting bool) bool {
	if forWriting {
		return !l.isWriteLocked && l.readers == 0
	}
	// As in sync.RWMutex, a waiting writer keeps out new readers, so a recursive RLock can deadlock.
	return !l.isWriteLocked && l.waitingWriters == 0
}

// acquire returns false if the lock is not free and the caller does not want to wait.
func (l *lock) acquire(forWriting, waits bool) bool {
	holder := Holder{Goroutine: stacks.CurrentID()}
	runtime.Callers(3, holder.caller[:])
	guard.Lock()
	defer guard.Unlock()
	for favored != "" && favored != holder.Goroutine {
		favorEnded.Wait()
	}
	for !l.isFree(forWriting) {
		if !waits {
			return false
		}
		l.wait(holder.Goroutine, forWriting)
	}
	l.holder, l.isWriteLocked = holder, forWriting
	if !forWriting {
		l.readers++
	}
	return true
}

func (l *lock) wait(goroutine string, forWriting bool) {
	if forWriting {
		l.waitingWriters++
		defer func() { l.waitingWriters-- }()
	}
	waiting[goroutine], l.released.L = l, &guard
	l.released.Wait()
	delete(waiting, goroutine)
}

func (l *lock) release(forWriting bool) {
	guard.Lock()
	defer guard.Unlock()
	switch {
	case forWriting && l.isWriteLocked:
		l.isWriteLocked = false
	case !forWriting && l.readers > 0:
		l.readers--
	default:
		panic("sync: unlock of unlocked mutex")
	}
	l.released.Broadcast()
}

// Mutex behaves like sync.Mutex.
type Mutex struct{ lock lock }

func (m *Mutex) Lock()         { m.lock.acquire(true, true) }
func (m *Mutex) TryLock() bool { return m.lock.acquire(true, false) }
func (m *Mutex) Unlock()       { m.lock.release(true) }

// RWMutex behaves like sync.RWMutex.
type RWMutex struct{ Mutex }

func (m *RWMutex) RLock()          { m.lock.acquire(false, true) }
func (m *RWMutex) TryRLock() bool  { return m.lock.acquire(false, false) }
func (m *RWMutex) RUnlock()        { m.lock.release(false) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

type readLocker struct{ m *RWMutex }

func (r readLocker) Lock()   { r.m.lock.acquire(false, true) }
func (r readLocker) Unlock() { r.m.lock.release(false) }
