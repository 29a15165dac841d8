// This program connects your Raft implementation to `raft-conformance fuzz`.
//
// Fill in each STUB, and then set filledIn. Each method of server must finish its work before it
// returns, without real timers or a real network. docs/reference/adapter-protocol.md in
// raft-conformance defines the states and messages.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
)

const filledIn = false

// options lists the options that your Raft uses, such as "LeaderNoOp" or "PreVote".
var options = []string{}

// does lists the actions that a server takes on its own, in the same step as the input that
// enables them.
var does = []string{"UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"}

// A server holds one of your servers, and the storage that survives its restarts.
type server struct{}

// newServer creates a follower with empty storage. The server's transport must pass each message to
// send instead of delivering it, as in
//
//	send(object{"type": "RequestVoteResponse", "source": "s1", "dest": "s2", "term": 1, "voteGranted": true})
func newServer(id string, c cluster, send func(object)) *server {
	stub("newServer") // STUB
	return &server{}
}

// timeout fires the election timer.
func (s *server) timeout() {
	stub("timeout") // STUB
}

// heartbeat fires the leader's heartbeat timer.
func (s *server) heartbeat() {
	stub("heartbeat") // STUB
}

// clientRequest submits a command without waiting for it to commit. It returns false if the command
// is rejected.
func (s *server) clientRequest(command string) bool {
	stub("clientRequest") // STUB
	return true
}

// receive delivers a message. It returns false if the server drops it without any effect.
func (s *server) receive(m message) bool {
	stub("receive") // STUB
	return true
}

// restart replaces the server with a new one that has only the old one's storage.
func (s *server) restart() {
	stub("restart") // STUB
}

// state returns the server's variables. Omit any that your Raft does not have. For example:
//
//	object{"role": "Leader", "currentTerm": 1, "votedFor": "s1", "log": []entry{{1, "x"}},
//		"commitIndex": 0, "lastApplied": 0, "votesGranted": []string{"s1", "s2"},
//		"nextIndex": map[string]int{"s2": 1}, "matchIndex": map[string]int{"s2": 0}}
func (s *server) state() object {
	stub("state") // STUB
	return object{}
}

// The rest of this file implements the protocol. Basic Raft needs no changes here.

// An object is a JSON object. A nil slice in it becomes null, so write an empty log as []entry{}.
type object = map[string]any

type cluster struct{ Servers, InitialVoters, Options []string }

type entry struct {
	Term  int    `json:"term"`
	Value string `json:"value"`
}

// A message has the fields of all four message types of basic Raft.
type message struct {
	Type, Source, Dest                                  string
	Term, LastLogIndex, LastLogTerm                     int
	PrevLogIndex, PrevLogTerm, LeaderCommit, MatchIndex int
	VoteGranted, Success                                bool
	Entries                                             []entry
	Note                                                json.RawMessage // the sender's "note", if any
}

type event struct {
	Server, Action string
	Args           struct{ V string }
	Message        message
}

var (
	responses = json.NewEncoder(os.Stdout)
	servers   map[string]*server
	mu        sync.Mutex // guards sent
	sent      []object
)

func send(m object) {
	mu.Lock()
	defer mu.Unlock()
	sent = append(sent, m)
}

// takeSent returns the messages that were sent since the last call.
func takeSent() []object {
	mu.Lock()
	defer mu.Unlock()
	messages := append([]object{}, sent...)
	sent = nil
	return messages
}

// start replaces all servers with new ones, and returns the response to init or reset.
func start(c cluster) object {
	if !filledIn {
		return object{"refused": "fill in each STUB in raft-adapter/main.go, and then set filledIn"}
	}
	for _, option := range c.Options {
		if !slices.Contains(options, option) {
			return object{"refused": option + " is not implemented"}
		}
	}
	servers = map[string]*server{}
	for _, id := range c.Servers {
		servers[id] = newServer(id, c, send)
	}
	takeSent()
	return object{"ready": true, "does": does, "options": options}
}

// step gives one input to one server, and returns the response.
func step(e event) object {
	s := servers[e.Server]
	switch {
	case strings.HasPrefix(e.Action, "Handle"):
		if !s.receive(e.Message) {
			return object{"lost": "the server dropped the message"}
		}
	case e.Action == "ClientRequest":
		if !s.clientRequest(e.Args.V) {
			return object{"refused": "the server rejected the command"}
		}
	case e.Action == "Timeout" || e.Action == "BecomePreCandidate":
		s.timeout()
	case e.Action == "AppendEntries":
		s.heartbeat()
	case e.Action == "Restart":
		s.restart()
	default:
		stub("a case for " + e.Action)
	}
	return object{"state": s.state(), "sent": takeSent()}
}

func respond(response any) {
	if err := responses.Encode(response); err != nil {
		log.Fatal(err)
	}
}

// stub exits after an invalid response, so that `fuzz` blames the adapter and not your Raft.
func stub(name string) {
	log.Printf("fill in %s in raft-adapter/main.go", name)
	respond("STUB")
	os.Exit(2)
}

func main() {
	// Standard output is reserved for responses, so fmt.Print writes to standard error.
	os.Stdout = os.Stderr
	requests := json.NewDecoder(os.Stdin)
	var c cluster
	for {
		var request struct {
			Init  *cluster
			Event *event
		}
		switch err := requests.Decode(&request); {
		case err == io.EOF:
			return
		case err != nil:
			log.Fatal(err)
		case request.Event != nil:
			respond(step(*request.Event))
		case request.Init != nil:
			c = *request.Init
			respond(start(c))
		default: // reset
			respond(start(c))
		}
	}
}
