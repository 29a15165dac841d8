// Package cluster runs the servers of a lab solution one step at a time.
//
// Each server lives in its own synctest bubble, so it has its own clock, which advances only on
// request. A step gives one input to one server, and ends when all of its goroutines are blocked.
// Only one server runs at any time.
package cluster

import (
	"fmt"
	"math/rand"
	"reflect"
	"testing"
)

// Solution is the code under test.
type Solution struct {
	// Module is the path of the module that contains the solution.
	Module string
	// Make and MakePersister are the lab's functions. Their types depend on the edition.
	Make, MakePersister any
}

// Bug is a mistake that no state or message shows, such as a deadlock.
type Bug struct {
	Name string `json:"name"`
	Why  string `json:"why"`
}

// Host creates clusters. A process must have only one.
type Host struct {
	Solution
	// T is needed only to create bubbles.
	T *testing.T
	// Abort reports a bug and ends the process.
	Abort func(Bug)
	// Refuse reports a design that cannot be tested, and ends the process.
	Refuse func(why string)
}

func (h *Host) abort(name, format string, args ...any) {
	h.Abort(Bug{name, fmt.Sprintf(format, args...)})
}

// Cluster is a set of servers and the calls between them.
type Cluster struct {
	host    *Host
	Servers []*Server
	// Calls lists every call by its ID.
	Calls []*Call
	// promised has the indexes that Start has returned for each command that it was given.
	promised map[string][]int64
}

// NewCluster creates servers with empty disks. The goroutines of earlier clusters stay blocked.
func (h *Host) NewCluster(size int) *Cluster {
	//lint:ignore SA1019 Solutions use the global source, and a replay must get the same timeouts.
	rand.Seed(1)
	c := &Cluster{host: h, promised: map[string][]int64{}}
	for id := range size {
		c.Servers = append(c.Servers, &Server{ID: id, cluster: c})
	}
	return c
}

// IsCommand reports whether a value in a log or on applyCh came from Start. Any other is a no-op.
func (c *Cluster) IsCommand(value string) bool {
	_, ok := c.promised[value]
	return ok
}

// invoke calls a function, and converts each argument to the type that the solution declares.
func invoke(function reflect.Value, args ...any) []reflect.Value {
	in := make([]reflect.Value, len(args))
	for i, arg := range args {
		in[i] = reflect.ValueOf(arg).Convert(function.Type().In(i))
	}
	return function.Call(in)
}
