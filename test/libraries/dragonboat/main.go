// The adapter of dragonboat (docs/Adapters.md): its protocol, without the NodeHost around it.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"slices"

	"github.com/lni/dragonboat/v3/logger"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

type event struct {
	Server, Action string
	Args           struct{ V string }
	Message        *struct {
		Note    pb.Message
		Entries []any
	}
}

type cluster struct {
	Servers, Options []string
	servers          map[string]*server
}

// The library keeps commitIndex on disk, which the second says.
var options = []string{"LeaderNoOp", "ConfigurationAppliedLate"}

func (c *cluster) start() words {
	for _, option := range c.Options {
		if !slices.Contains(options, option) {
			return words{"refused": "the adapter has no " + option}
		}
	}
	members := pb.Membership{Addresses: map[uint64]string{}}
	for k, address := range c.Servers {
		members.Addresses[uint64(k+1)] = address
	}
	c.servers = map[string]*server{}
	for id := range members.Addresses {
		c.servers[name(id)] = &server{id: id, disk: disk{members: members}}
		c.servers[name(id)].start()
	}
	return words{
		"ready": true, "implementation": words{"name": "dragonboat", "version": "3.3.8"}, "options": options, "can": []string{"shorten"},
		"does": []string{"UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"},
	}
}

func (s *server) take(e *event) words {
	switch {
	case e.Action == "Timeout":
		for !s.HasUpdate(false) {
			s.Tick()
		}
	case e.Action == "AppendEntries":
		s.Tick()
		for _, answer := range s.withheld {
			s.Handle(answer)
		}
		s.withheld = nil
	case e.Action == "ClientRequest":
		s.ProposeEntries([]pb.Entry{{Cmd: []byte(e.Args.V)}})
	case e.Action == "Restart":
		s.start()
	case e.Message == nil:
		return words{"refused": "the adapter has no " + e.Action}
	case e.Message.Note.Type == pb.HeartbeatResp:
		s.withheld = append(s.withheld, e.Message.Note)
		return words{"lost": "the answer to a heartbeat tells a leader nothing"}
	default:
		m := e.Message.Note
		m.Entries = m.Entries[:len(e.Message.Entries)]
		s.Handle(m)
		if isAnswer := m.Type == pb.RequestVoteResp || m.Type == pb.ReplicateResp; !isAnswer && !s.HasUpdate(false) {
			return words{"lost": "the server ignores it"}
		}
	}
	sent := []words{}
	for _, m := range s.settle() {
		said := s.say(m)
		said["dest"], said["term"], said["note"] = name(m.To), m.Term, m
		sent = append(sent, said)
	}
	return words{"state": s.variables(), "sent": sent}
}

func main() {
	logger.GetLogger("raft").SetLevel(logger.ERROR)
	questions, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var c cluster
	for {
		asked := struct {
			Init  *cluster
			Event *event
		}{Init: &c}
		err := questions.Decode(&asked)
		switch {
		case err == io.EOF:
			return
		case err == nil && asked.Event == nil:
			err = answers.Encode(c.start())
		case err == nil:
			err = answers.Encode(c.servers[asked.Event.Server].take(asked.Event))
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
