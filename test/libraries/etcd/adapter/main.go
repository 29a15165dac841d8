// This program is the adapter for go.etcd.io/raft/v3. See docs/reference/adapter-protocol.md for
// the protocol. It builds each response from the lines that the recorder wrote during the event.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"raft-conformance/libraries/etcd/node"
)

type object = map[string]any

var (
	fixedOptions    = []string{"LeaderNoOp", "ConfigurationAppliedLate", "ProgressReset"}
	optionalOptions = []string{
		"PreVote", "CheckQuorum", "LeadershipTransfer", "JointConsensus", "SingleServerChanges", "Compaction", "ReadIndex",
	}
	automaticActions = []string{
		"UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex", "RequestVote", "RequestPreVote",
		"AppendEntries", "InstallSnapshot", "TimeoutNow", "AppendNewConfiguration", "StepDown", "ServeRead",
	}
)

// electionTicks is more than the number of heartbeats in a run, so that a leader's election timer
// fires only on request.
const electionTicks = 10_000

type initRequest struct{ Servers, InitialVoters, Options []string }

func (r initRequest) has(option string) bool { return slices.Contains(r.Options, option) }

func name(id uint64) string { return fmt.Sprint("s", id) }

func idOf(name string) (id uint64) {
	node.Must(fmt.Sscanf(name, "s%d", &id))
	return id
}

func idsOf(names []string) (ids []uint64) {
	for _, name := range names {
		ids = append(ids, idOf(name))
	}
	return ids
}

func without(ids, others []uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return slices.Contains(others, id) })
}

type cluster map[string]*server

// start replaces the servers and their traces, and returns the response to init.
func (c cluster) start(r initRequest) object {
	options := slices.Clone(fixedOptions)
	for _, option := range r.Options {
		if slices.Contains(optionalOptions, option) {
			options = append(options, option)
		} else if !slices.Contains(fixedOptions, option) {
			return object{"refused": "the adapter does not support " + option}
		}
	}
	for _, s := range c {
		s.transcript.remove()
	}
	clear(c)
	ids, changesMembers := idsOf(r.Servers), r.has("JointConsensus") || r.has("SingleServerChanges")
	settings := node.Settings{
		PreVote: r.has("PreVote"), CheckQuorum: r.has("CheckQuorum"), ElectionTicks: electionTicks, ParallelWrites: true,
		// A slow state machine matters only for membership changes, which are tested in both modes.
		AsyncStorageWrites: changesMembers && len(ids)%2 == 1,
	}
	settings.InitialVoters, settings.Joint = ids, r.has("JointConsensus")
	if r.InitialVoters != nil {
		settings.InitialVoters = idsOf(r.InitialVoters)
	}
	settings.Joining = without(ids, settings.InitialVoters)
	for _, id := range ids {
		transcript := newTranscript(name(id))
		c[name(id)] = &server{Node: node.Start(id, settings, nil), settings: settings, transcript: transcript}
	}
	does := automaticActions
	if !settings.AsyncStorageWrites {
		does = append(slices.Clone(does), "ApplyEntry")
	}
	// After a membership change, the library rechecks a pending read only at the next heartbeat
	// response. It leaves a joint configuration only when it applies an entry.
	mayDecline := []string{}
	if changesMembers {
		mayDecline = []string{"ServeRead", "AppendNewConfiguration"}
	}
	return object{
		"ready": true, "implementation": object{"name": "etcd-io/raft", "version": "3.7.0"},
		"options": options, "does": does, "mayDecline": mayDecline, "can": []string{"crash", "meanwhile", "shorten"},
	}
}

func main() {
	if os.Getenv("RAFT_TRACE") == "" {
		dir := node.Must(os.MkdirTemp("", "etcd-adapter"))
		defer os.RemoveAll(dir)
		node.Check(os.Setenv("RAFT_TRACE", dir))
	}
	decoder, encoder := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	c, lastInit := cluster{}, initRequest{}
	for {
		var request struct {
			Init  *initRequest
			Event *event
		}
		err := decoder.Decode(&request)
		if errors.Is(err, io.EOF) {
			return
		}
		node.Check(err)
		if request.Init != nil {
			lastInit = *request.Init
		}
		if request.Event == nil {
			node.Check(encoder.Encode(c.start(lastInit)))
		} else {
			node.Check(encoder.Encode(c[request.Event.Server].handle(request.Event)))
		}
	}
}
