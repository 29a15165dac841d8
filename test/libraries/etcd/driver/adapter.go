package driver

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

type words = map[string]any

func name(id uint64) string { return fmt.Sprint("s", id) }

// question is what `replay --adapter` asks, as docs/Adapters.md has it.
type question struct {
	Init *struct {
		Servers       []string
		InitialVoters []string
		Options       []string
	}
	Event *struct {
		Server, Action string
		Args           struct{ V string }
		// Of a message the number is enough that its sender has put under `note`.
		Message *struct{ Note int }
	}
}

// adapter is a cluster that does what it is asked for, one thing at a time. It answers with what the
// recorder has written meanwhile.
type adapter struct {
	library       Library
	options       []string
	names, voters []string
	servers       map[string]*server
	sent          []Message
	folder        string
	// By server, how many bytes of its trace are read, and the last state in them.
	read   map[uint64]int
	states map[uint64]words
	// By leader, the answers to its heartbeats. They only make it send, so it gets them when it is asked
	// to send.
	withheld map[string][]Message
}

// adapt answers what is asked on `in`, line by line, until it ends.
func adapt(library Library, in io.Reader, out io.Writer) error {
	folder, err := os.MkdirTemp("", "etcd-adapter")
	check(err)
	defer os.RemoveAll(folder)
	check(os.Setenv("RAFT_TRACE", folder))
	a := &adapter{library: library, folder: folder}
	questions, answers := json.NewDecoder(in), json.NewEncoder(out)
	for {
		var asked question
		if err := questions.Decode(&asked); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := answers.Encode(a.answer(asked)); err != nil {
			return err
		}
	}
}

func refused(why string) words { return words{"refused": why} }

func (a *adapter) answer(asked question) words {
	if init := asked.Init; init != nil {
		a.names, a.voters = init.Servers, init.InitialVoters
		if a.voters == nil {
			a.voters = a.names
		}
		a.options = slices.DeleteFunc(init.Options, func(option string) bool { return option == "LeaderNoOp" })
		for k, server := range a.names {
			if server != name(uint64(k+1)) {
				return refused("the servers have to be s1, s2 and so on")
			}
		}
		if !slices.Equal(a.voters, a.names[:len(a.voters)]) {
			return refused("the voters have to be the first of the servers")
		}
		if len(a.options) > 1 || len(a.options) == 1 && a.options[0] != "PreVote" {
			return refused("the adapter offers no options but PreVote")
		}
	}
	if asked.Event == nil {
		return a.start()
	}
	s := a.servers[asked.Event.Server]
	if asked.Event.Message != nil {
		return a.receive(s, a.sent[asked.Event.Message.Note])
	}
	switch asked.Event.Action {
	case "Timeout", "BecomePreCandidate":
		s.Act(func() { _ = s.Campaign() })
	case "ClientRequest":
		s.Act(func() { _ = s.Propose([]byte(asked.Event.Args.V)) })
	case "Restart":
		s.Restart()
	case "AppendEntries":
		s.Act(s.Tick)
		for _, answer := range a.withheld[asked.Event.Server] {
			s.Receive(answer.Wire)
		}
		delete(a.withheld, asked.Event.Server)
	default:
		return refused("the adapter has no " + asked.Event.Action)
	}
	outcome, _ := a.settle(s)
	return outcome
}

// start sets up a cluster with nothing on its disks.
func (a *adapter) start() words {
	check(os.RemoveAll(a.folder))
	a.servers, a.sent, a.withheld = map[string]*server{}, nil, map[string][]Message{}
	a.read, a.states = map[uint64]int{}, map[uint64]words{}
	for _, s := range startAll(a.library, len(a.names), len(a.voters), a.options) {
		a.servers[name(s.id)], a.states[s.id] = s, words{}
	}
	return words{
		"ready": true, "implementation": words{"name": "etcd raft", "version": a.library.Version},
		"options": append([]string{"LeaderNoOp", "ConfigurationAppliedLate"}, a.options...),
		"does": []string{
			"UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry",
			"RequestVote", "RequestPreVote", "AppendEntries", "LeaderContactLapsed",
		},
	}
}

func (a *adapter) receive(s *server, got Message) words {
	if got.Type == "MsgHeartbeatResp" {
		a.withheld[name(s.id)] = append(a.withheld[name(s.id)], got)
		return words{"lost": "the answer to a heartbeat tells a leader nothing"}
	}
	s.Receive(got.Wire)
	if outcome, happened := a.settle(s); happened {
		return outcome
	}
	return words{"lost": "the server ignores it"}
}

// settle finishes a step, and joins the lines that it took into one answer.
func (a *adapter) settle(s *server) (outcome words, happened bool) {
	messages, sent := s.Settle(), []words{}
	trace, err := os.ReadFile(filepath.Join(a.folder, name(s.id)+".ndjson"))
	check(err)
	for text := range bytes.Lines(trace[a.read[s.id]:]) {
		var line struct {
			State words
			Sent  []words
		}
		check(json.Unmarshal(text, &line))
		if line.State == nil {
			continue // the header
		}
		if tail, known := a.states[s.id]["logTail"]; known && line.State["logTail"] == nil {
			line.State["logTail"] = tail
		}
		a.states[s.id], sent, happened = line.State, append(sent, line.Sent...), true
	}
	a.read[s.id] = len(trace)
	for k := range sent {
		sent[k]["note"] = len(a.sent)
		a.sent = append(a.sent, messages[k])
	}
	return words{"state": a.states[s.id], "sent": sent}, happened
}
