package driver

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

type object = map[string]any

// fixedOptions lists the options that the library always uses.
var fixedOptions = []string{"LeaderNoOp", "ConfigurationAppliedLate"}

func name(id uint64) string { return fmt.Sprint("s", id) }

// adapterRequest is a request from `raft-conformance fuzz`. See
// docs/reference/adapter-protocol.md.
type adapterRequest struct {
	Init *struct {
		Servers       []string
		InitialVoters []string
		Options       []string
	}
	Event *struct {
		Server, Action string
		Args           struct{ V string }
		Message        *delivery
	}
}

// delivery contains the fields of a message that the adapter needs.
type delivery struct {
	// Note identifies the message by its index in adapter.sent.
	Note        int
	Term        uint64
	VoteGranted *bool
}

// ballot identifies a voter's response in the current election or pre-vote of a server.
type ballot struct {
	from, to    uint64
	messageType string
}

// adapter runs a cluster one requested event at a time. It builds each response from the lines that
// the recorder wrote during the event.
type adapter struct {
	library       Library
	options       []string
	names, voters []string
	servers       map[string]*server
	sent          []Message
	dir           string
	// For each server, the number of trace bytes read so far and the last state found in them.
	read   map[uint64]int
	states map[uint64]object
	// Heartbeat responses, keyed by leader. They only prompt the leader to send entries, so the
	// adapter holds them back until that leader's next AppendEntries event.
	withheld map[string][]Message
	// The denials since each server's last election timeout. The library counts only a voter's first
	// response, so the adapter reports a later grant as lost.
	denied map[ballot]bool
}

// serveAdapter reads adapter requests from in until end of file, and writes one response per
// request to out.
func serveAdapter(library Library, in io.Reader, out io.Writer) error {
	dir, err := os.MkdirTemp("", "etcd-adapter")
	check(err)
	defer os.RemoveAll(dir)
	check(os.Setenv("RAFT_TRACE", dir))
	a := &adapter{library: library, dir: dir}
	decoder, encoder := json.NewDecoder(in), json.NewEncoder(out)
	for {
		var req adapterRequest
		if err := decoder.Decode(&req); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := encoder.Encode(a.handle(req)); err != nil {
			return err
		}
	}
}

func refused(reason string) object { return object{"refused": reason} }

func (a *adapter) handle(req adapterRequest) object {
	if init := req.Init; init != nil {
		a.names, a.voters = init.Servers, init.InitialVoters
		if a.voters == nil {
			a.voters = a.names
		}
		a.options = slices.DeleteFunc(init.Options, func(option string) bool { return slices.Contains(fixedOptions, option) })
		for k, server := range a.names {
			if server != name(uint64(k+1)) {
				return refused("the servers must be named s1, s2, and so on, in order")
			}
		}
		if !slices.Equal(a.voters, a.names[:len(a.voters)]) {
			return refused("initialVoters must be a prefix of servers")
		}
		if len(a.options) > 1 || len(a.options) == 1 && a.options[0] != "PreVote" {
			return refused("the adapter supports only the PreVote option")
		}
	}
	if req.Event == nil {
		return a.start()
	}
	s := a.servers[req.Event.Server]
	if req.Event.Message != nil {
		return a.receive(s, *req.Event.Message)
	}
	switch req.Event.Action {
	case "Timeout", "BecomePreCandidate":
		maps.DeleteFunc(a.denied, func(b ballot, _ bool) bool { return b.to == s.id })
		s.Act(func() { _ = s.Campaign() })
	case "ClientRequest":
		s.Act(func() { _ = s.Propose([]byte(req.Event.Args.V)) })
	case "Restart":
		s.Restart()
	case "AppendEntries":
		s.Act(s.Tick)
		for _, response := range a.withheld[req.Event.Server] {
			s.Receive(response.Wire)
		}
		delete(a.withheld, req.Event.Server)
	default:
		return refused("the adapter does not support " + req.Event.Action)
	}
	outcome, _ := a.finishStep(s)
	return outcome
}

// start creates a new cluster with empty storage and returns the response to init.
func (a *adapter) start() object {
	check(os.RemoveAll(a.dir))
	a.servers, a.sent, a.withheld = map[string]*server{}, nil, map[string][]Message{}
	a.read, a.states, a.denied = map[uint64]int{}, map[uint64]object{}, map[ballot]bool{}
	for _, s := range startAll(a.library, len(a.names), len(a.voters), a.options, nil) {
		a.servers[name(s.id)], a.states[s.id] = s, object{}
	}
	return object{
		"ready": true, "implementation": object{"name": "etcd raft", "version": a.library.Version},
		"options": slices.Concat(fixedOptions, a.options),
		"does": []string{
			"UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry",
			"RequestVote", "RequestPreVote", "AppendEntries", "LeaderContactLapsed",
		},
	}
}

func (a *adapter) receive(s *server, d delivery) object {
	msg := a.sent[d.Note]
	if b := (ballot{msg.From, msg.To, msg.Type}); d.VoteGranted != nil {
		if !*d.VoteGranted && d.Term == s.Status().Term {
			a.denied[b] = true
		} else if *d.VoteGranted && a.denied[b] {
			return object{"lost": "the library counts only a voter's first response"}
		}
	}
	if msg.Type == "MsgHeartbeatResp" {
		a.withheld[name(s.id)] = append(a.withheld[name(s.id)], msg)
		return object{"lost": "a heartbeat response does not change the leader's state"}
	}
	s.Receive(msg.Wire)
	if outcome, recorded := a.finishStep(s); recorded {
		return outcome
	}
	return object{"lost": "the server ignored the message"}
}

// finishStep processes the server's pending work and merges its new trace lines into one response.
// It also reports whether there were any new lines.
func (a *adapter) finishStep(s *server) (outcome object, recorded bool) {
	messages, sent := s.ProcessReady(), []object{}
	trace, err := os.ReadFile(filepath.Join(a.dir, name(s.id)+".ndjson"))
	check(err)
	for text := range bytes.Lines(trace[a.read[s.id]:]) {
		var line struct {
			State object
			Sent  []object
		}
		check(json.Unmarshal(text, &line))
		if line.State == nil {
			continue // skip the trace header, the only line without a state
		}
		if tail, known := a.states[s.id]["logTail"]; known && line.State["logTail"] == nil {
			line.State["logTail"] = tail
		}
		a.states[s.id], sent, recorded = line.State, append(sent, line.Sent...), true
	}
	a.read[s.id] = len(trace)
	for k := range sent {
		sent[k]["note"] = len(a.sent)
		a.sent = append(a.sent, messages[k])
	}
	return object{"state": a.states[s.id], "sent": sent}, recorded
}
