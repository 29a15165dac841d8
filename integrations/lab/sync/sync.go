// Package sync replaces the standard package in a solution. The only difference is in the locks.
//
// synctest does not count a goroutine that waits for a standard lock as blocked. If the holder
// slept, the server's clock would stop forever. These locks wait on a sync.Cond, which does count,
// and they remember their holder, so that a report can name it.
package sync

import "sync"

// These types are the standard ones.
type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

// NewCond is sync.NewCond.
func NewCond(l Locker) *Cond { return sync.NewCond(l) }

// OnceFunc is sync.OnceFunc.
func OnceFunc(f func()) func() { return sync.OnceFunc(f) }

// OnceValue is sync.OnceValue.
func OnceValue[T any](f func() T) func() T { return sync.OnceValue(f) }

// OnceValues is sync.OnceValues.
func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return sync.OnceValues(f) }
