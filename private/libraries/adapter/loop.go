// Package adapter has the code that the Go adapters share. See docs/reference/adapter-protocol.md.
//
// Servers must be named s1, s2, and so on.
package adapter

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// Object is a JSON object in a response.
type Object = map[string]any

// ElectionTicks is more than the number of heartbeats in a run, so that a leader's election timer
// fires only on request.
const ElectionTicks = 10_000

// automaticActions lists the actions that every library takes on its own.
var automaticActions = []string{
	"UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "RequestVote", "AppendEntries", "InstallSnapshot", "TimeoutNow", "ServeRead",
}

// Library describes the library under test.
type Library struct {
	Name, Version string
	// The options that the library always uses, and those that a run can enable.
	FixedOptions, SupportedOptions []string
	// HasWholeSteps is true if the servers support neither "crash" nor "meanwhile".
	HasWholeSteps bool
	// Start creates the servers, in the order of their IDs. It also returns the library's further
	// automatic actions, and the actions that it may refuse or postpone.
	Start func(Cluster) (servers []Server, does, mayDecline []string)
}

// Server is one server of the library under test.
type Server interface {
	// Handle gives an event to the server and returns the response.
	Handle(*Event) Object
	// Forward proposes a command if the server follows the given leader, and returns the message that
	// forwards the command. Otherwise, it returns nil.
	Forward(command string, leader uint64) []byte
}

// Cluster is the content of an init request.
type Cluster struct{ Servers, InitialVoters, Options []string }

// Has reports whether the run uses an option.
func (c Cluster) Has(option string) bool { return slices.Contains(c.Options, option) }

// Event is one input to one server.
type Event struct {
	Server, Action string
	Args           struct {
		V, J      string
		NewVoters []string
	}
	Message, Meanwhile *Delivery
	Crash              int
	// Proposal is the message in which a follower has forwarded a ClientRequest, or nil.
	Proposal []byte `json:"-"`
}

// Delivery is a message that arrives. It may have fewer entries than the message in its note.
type Delivery struct {
	Note    Note
	Entries []any
}

// Note has the parts of a message that the trace does not show.
type Note struct {
	Message  []byte   // the library's encoding
	Snapshot []byte   `json:",omitempty"` // a state machine that travels outside Message
	Reads    [][]byte `json:",omitempty"` // see Reads
}

func (l Library) start(c Cluster) ([]Server, Object) {
	options := slices.Clone(l.FixedOptions)
	for _, option := range c.Options {
		if slices.Contains(l.SupportedOptions, option) {
			options = append(options, option)
		} else if !slices.Contains(l.FixedOptions, option) {
			return nil, Object{"refused": "the adapter does not support " + option}
		}
	}
	if c.InitialVoters == nil {
		c.InitialVoters = c.Servers
	}
	servers, does, mayDecline := l.Start(c)
	can := []string{"crash", "meanwhile", "shorten"}
	if l.HasWholeSteps {
		can = []string{"shorten"}
	}
	return servers, Object{
		"ready": true, "implementation": Object{"name": l.Name, "version": l.Version}, "options": options,
		"does": slices.Concat(automaticActions, does), "mayDecline": append([]string{}, mayDecline...),
		"can": can,
	}
}

// Serve responds to requests from standard input until end of file.
func (l Library) Serve() {
	decoder, encoder := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var cluster Cluster
	var servers []Server
	for commands := 0; ; {
		var request struct {
			Init  *Cluster
			Event *Event
		}
		err := decoder.Decode(&request)
		if errors.Is(err, io.EOF) {
			return
		}
		Check(err)
		if request.Init != nil {
			cluster = *request.Init
		}
		var response Object
		if e := request.Event; e == nil {
			servers, response = l.start(cluster)
			commands = 0
		} else {
			if e.Action == "ClientRequest" {
				commands++
				// The servers take turns as the client's contact. A follower forwards the command.
				e.Proposal = servers[commands%len(servers)].Forward(e.Args.V, ID(e.Server))
			}
			response = servers[ID(e.Server)-1].Handle(e)
		}
		Check(encoder.Encode(response))
	}
}

// Name returns the name of a server in the trace.
func Name(id uint64) string { return fmt.Sprint("s", id) }

// ID is the inverse of Name.
func ID(name string) (id uint64) {
	Must(fmt.Sscanf(name, "s%d", &id))
	return id
}

// IDs returns the ID of each name.
func IDs(names []string) (ids []uint64) {
	for _, name := range names {
		ids = append(ids, ID(name))
	}
	return ids
}

// Configuration returns a configuration in the trace format.
func Configuration(voters, newVoters, learners []uint64) Object {
	names := func(ids []uint64) []string {
		all := []string{}
		for _, id := range slices.Sorted(slices.Values(ids)) {
			all = append(all, Name(id))
		}
		return all
	}
	return Object{"voters": names(voters), "newVoters": names(newVoters), "learners": names(learners)}
}

// Check panics if err is not nil.
func Check(err error) {
	if err != nil {
		panic(err)
	}
}

// Must returns value, or panics if err is not nil.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}
