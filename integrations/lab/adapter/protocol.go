package adapter

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
	"raftconformance/lab/layout"
)

// The requests of the protocol (docs/reference/adapter-protocol.md).
type (
	request struct {
		Init  *initRequest
		Event *event
	}
	initRequest struct{ Servers, Options []string }
	event       struct {
		Server, Action string
		Args           struct {
			V, J string
			Ms   int64
		}
		Crash   int
		Message *struct {
			Type string
			Term int64
			// Note is the ID of the call.
			Note int
		}
	}
)

// session is the cluster of one run.
type session struct {
	layout  *layout.Layout
	host    *cluster.Host
	cluster *cluster.Cluster
	names   []string
	// roles has what is known about the role of each server.
	roles []roleTracker
	// states has the state that each server reported last.
	states []object
}

// serve answers requests until standard input ends.
func serve(host *cluster.Host, l *layout.Layout) {
	input := json.NewDecoder(os.Stdin)
	s := &session{layout: l, host: host}
	var lastInit initRequest
	for {
		var next request
		err := input.Decode(&next)
		if errors.Is(err, io.EOF) {
			return
		}
		check(err)
		if next.Event != nil {
			check(output.Encode(s.respond(*next.Event)))
			continue
		}
		if next.Init != nil {
			lastInit = *next.Init
		}
		check(output.Encode(s.begin(lastInit)))
	}
}

// usualDeviations are safe, and common in correct solutions. If one of them stalls the cluster, the
// recovery or the gallery finds that.
var usualDeviations = []string{
	// Solutions drop any reply that may be stale, often before they look at its term.
	"message-ignored",
	"HandleRequestVoteResponse.higher-term-ignored",
	"HandleAppendEntriesResponse.higher-term-ignored",
	"HandleInstallSnapshotResponse.higher-term-ignored",
	// A follower may wait with a commit until a request has new entries.
	"commit-index-behind",
	// A new leader may start matchIndex at its snapshot, whose entries are committed.
	"BecomeLeader.matchIndex-at-snapshot",
	"HandleRequestVoteResponse.matchIndex-at-snapshot",
}

func (s *session) begin(init initRequest) object {
	size := len(init.Servers)
	// Many solutions count votes and replicas only when a reply arrives, which the lab allows.
	if size < 3 {
		return object{"refused": "the lab's tests use at least three servers"}
	}
	s.cluster, s.names = s.host.NewCluster(size), init.Servers
	s.roles, s.states = make([]roleTracker, size), make([]object, size)
	does := []string{"UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"}
	options := []string{}
	if s.layout.AppendsNoOp {
		options = append(options, "LeaderNoOp")
	}
	if slices.Contains(init.Options, "Compaction") && slices.Contains(s.layout.Parts, "compaction") {
		does, options = append(does, "InstallSnapshot"), append(options, "Compaction")
	}
	accept := slices.Clone(usualDeviations)
	if slices.Contains(s.layout.Unidentified(), "AppendEntries.leaderCommit") {
		accept = append(accept, "commit-index-unverified")
	}
	return object{
		"ready":          true,
		"implementation": object{"name": "the solution"},
		"does":           does,
		"options":        options,
		"can":            []string{"clock", "crash"},
		"accept":         accept,
		"mayDecline":     []string{"BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "TakeSnapshot"},
	}
}

func (s *session) respond(e event) object {
	server := s.cluster.Servers[slices.Index(s.names, e.Server)]
	if e.Message != nil {
		return s.deliver(server, e)
	}
	switch e.Action {
	case "Restart":
		return s.restart(server, nil)
	case "ClientRequest":
		return s.start(server, e)
	case "TakeSnapshot":
		if server.Service.Applied <= cluster.DecodeSnapshot(server.Disk.Snapshot).Applied {
			return object{"refused": "the service has no new command"}
		}
		return s.stepIfActive(server, e, cluster.TakeSnapshot())
	case "PassTime":
		return s.stepIfActive(server, e, cluster.PassTime(time.Duration(e.Args.Ms)*time.Millisecond))
	case "FailCalls":
		return s.stepIfActive(server, e, cluster.FailCalls(slices.Index(s.names, e.Args.J)))
	}
	return object{"refused": "the lab has no such input"}
}

// step gives an input, and returns the response.
func (s *session) step(server *cluster.Server, e event, input cluster.Input) object {
	sent := s.encodeMessages(server.Give(input, e.Crash).Sent)
	if e.Crash > 0 {
		return s.restart(server, sent)
	}
	s.roles[server.ID].update(server.Term-s.layout.FirstTerm, server.IsLeader, e, sent)
	return s.report(server, sent)
}

// stepIfActive is like step, but refuses the input if it had no effect.
func (s *session) stepIfActive(server *cluster.Server, e event, input cluster.Input) object {
	before := s.states[server.ID]
	response := s.step(server, e, input)
	if e.Crash == 0 && len(response["sent"].([]object)) == 0 && reflect.DeepEqual(before, response["state"]) {
		return object{"refused": "the server did nothing"}
	}
	return response
}

func (s *session) restart(server *cluster.Server, sent []object) (response object) {
	server.Restart(func() {
		s.roles[server.ID] = roleTracker{term: server.Term - s.layout.FirstTerm, isLeader: server.IsLeader}
		response = s.report(server, sent)
	})
	return response
}

func (s *session) deliver(server *cluster.Server, e event) object {
	m := cluster.Message{Call: s.cluster.Calls[e.Message.Note], IsReply: strings.HasSuffix(e.Message.Type, "Response")}
	if why := s.cluster.WhyLost(m); why != "" {
		return object{"lost": why}
	}
	if e.Message.Type == "InstallSnapshotRequest" && e.Message.Term >= s.roles[server.ID].term {
		return s.step(server, e, cluster.ReceiveSnapshot(m, layout.SnapshotIn(fields.CopyOf(m.Args))))
	}
	return s.step(server, e, cluster.Receive(m))
}

func (s *session) start(server *cluster.Server, e event) object {
	var started cluster.Started
	term := server.Term
	response := s.step(server, e, cluster.Start(e.Args.V, &started))
	if !started.IsLeader && e.Crash == 0 {
		return object{"refused": "Start returned false, although GetState says that the server is the leader"}
	}
	if started.IsLeader && started.Term != term {
		why := fmt.Sprintf("Start returned term %d, but GetState returns term %d", started.Term, term)
		s.host.Abort(cluster.Bug{Name: "wrong-result-of-start", Why: why})
	}
	return response
}
