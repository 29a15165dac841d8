// Command fuzzraft connects a small Raft to the adapter protocol.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strings"
)

type object = map[string]any

type cluster struct {
	Servers, Options, InitialVoters []string
}

type event struct {
	Server, Action string
	Args           struct{ V, J string }
	Message        struct{ Note Message }
	Crash          *int
}

var (
	options = []string{
		"LeaderNoOp", "PreVote", "LeadershipTransfer", "SingleServerChanges", "ProgressReset",
		"Compaction",
	}
	does = []string{
		"UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry",
		"RequestVote", "RequestPreVote", "AppendEntries", "InstallSnapshot", "TimeoutNow",
		"StepDown",
	}
	roleNames = []string{"Follower", "PreCandidate", "Candidate", "Leader"}
	kindNames = []string{
		"PreVoteRequest", "PreVoteResponse", "RequestVoteRequest", "RequestVoteResponse",
		"AppendEntriesRequest", "AppendEntriesResponse", "InstallSnapshotRequest",
		"InstallSnapshotResponse", "TimeoutNowRequest",
	}
)

func nullable(id string) any {
	if id == "" {
		return nil
	}
	return id
}

func encodeMembers(c Members) object {
	return object{
		"voters":   append([]string{}, c.Voters...),
		"learners": append([]string{}, c.Learners...),
	}
}

func encodeEntries(entries []Entry) []any {
	type command struct {
		Term  int     `json:"term"`
		Value *string `json:"value"`
	}
	out := make([]any, len(entries))
	for i, e := range entries {
		if e.Members != nil {
			out[i] = object{"term": e.Term, "configuration": encodeMembers(*e.Members)}
		} else {
			out[i] = command{e.Term, e.Command}
		}
	}
	return out
}

func encodeMessage(m Message) object {
	o := object{
		"type": kindNames[m.Kind], "source": m.From, "dest": m.To, "term": m.Term, "note": m,
	}
	switch m.Kind {
	case MsgPreVote:
		o["lastLogIndex"], o["lastLogTerm"] = m.Index, m.LogTerm
	case MsgVote:
		o["lastLogIndex"], o["lastLogTerm"] = m.Index, m.LogTerm
		o["leadershipTransfer"] = m.Transfer
	case MsgPreVoteResp, MsgVoteResp:
		o["voteGranted"] = m.OK
	case MsgAppend:
		o["prevLogIndex"], o["prevLogTerm"] = m.Index, m.LogTerm
		o["entries"], o["leaderCommit"] = encodeEntries(m.Entries), m.Commit
	case MsgAppendResp:
		o["success"], o["matchIndex"] = m.OK, 0
		if m.OK {
			o["matchIndex"] = m.Index
		}
	case MsgSnapshot:
		o["lastIncludedIndex"], o["lastIncludedTerm"] = m.Snapshot.Index, m.Snapshot.Term
		o["configuration"], o["done"] = encodeMembers(m.Snapshot.Members), true
	case MsgSnapshotResp:
		o["lastIncludedIndex"], o["done"] = m.Index, m.OK
	}
	return o
}

func (h *host) report() object {
	n := h.node
	state := object{
		"currentTerm": n.term, "votedFor": nullable(n.vote), "role": roleNames[n.role],
		"log": encodeEntries(n.log.entries), "commitIndex": n.commit, "lastApplied": n.applied,
		"configuration": encodeMembers(n.members), "transferTarget": nullable(n.transferee),
		"snapshot": object{
			"lastIncludedIndex": n.log.snap.Index, "lastIncludedTerm": n.log.snap.Term,
		},
	}
	switch n.role {
	case Follower:
		state["heardFromLeader"] = n.hasLiveLeader()
	case Leader:
		next, match := map[string]int{}, map[string]int{}
		for id, p := range n.peers {
			next[id], match[id] = p.next, p.match
		}
		state["nextIndex"], state["matchIndex"] = next, match
	default:
		votes := []string{}
		for id := range n.votes {
			votes = append(votes, id)
		}
		slices.Sort(votes)
		state["votesGranted"] = votes
	}
	sent, timers := []object{}, []string{}
	for _, m := range h.sent {
		sent = append(sent, encodeMessage(m))
	}
	for id, name := range []string{ElectionTimer: "election", HeartbeatTimer: "heartbeat"} {
		if h.timers[id] != nil {
			timers = append(timers, name)
		}
	}
	return object{
		"state": state, "sent": sent, "timers": timers, "electionTimerReset": h.wasReset,
		"digest": h.machine.hash, "executed": h.machine.last,
	}
}

func (h *host) fire(id TimerID) error {
	callback := h.timers[id]
	if callback == nil {
		return errors.New("the timer is not pending")
	}
	h.timers[id] = nil
	callback()
	return nil
}

func (h *host) dispatch(e *event) error {
	defer func() {
		if r := recover(); r != nil && r != (crashed{}) {
			panic(r)
		}
	}()
	switch e.Action {
	case "Timeout", "BecomePreCandidate":
		h.now += electionTimeout
		return h.fire(ElectionTimer)
	case "AppendEntries", "InstallSnapshot":
		return h.fire(HeartbeatTimer)
	case "AbortTransfer":
		return h.fire(TransferTimer)
	case "LeaderContactLapsed":
		h.now += electionTimeout
	case "Restart":
		h.boot()
	case "ClientRequest":
		return h.node.Propose(e.Args.V)
	case "TakeSnapshot":
		return h.node.Compact()
	case "TransferLeadership":
		return h.node.Transfer(e.Args.J)
	case "AddServer":
		return h.node.AddVoter(e.Args.J)
	case "RemoveServer":
		return h.node.RemoveVoter(e.Args.J)
	case "AddLearner":
		return h.node.AddLearner(e.Args.J)
	case "RemoveLearner":
		return h.node.RemoveLearner(e.Args.J)
	default:
		if !strings.HasPrefix(e.Action, "Handle") {
			return errors.New("unsupported action " + e.Action)
		}
		h.node.Step(e.Message.Note)
	}
	return nil
}

func (h *host) step(e *event) object {
	h.sent, h.fuse, h.wasReset = h.sent[:0], 0, false
	if e.Crash != nil {
		h.fuse = *e.Crash
	}
	if e.Crash == nil || *e.Crash > 0 {
		if err := h.dispatch(e); err != nil {
			return object{"refused": err.Error()}
		}
	}
	if e.Crash != nil {
		h.boot()
	}
	return h.report()
}

func create(c *cluster) (map[string]*host, object) {
	for _, option := range c.Options {
		if !slices.Contains(options, option) {
			return nil, object{"refused": "unsupported option " + option}
		}
	}
	voters := c.InitialVoters
	if voters == nil {
		voters = c.Servers
	}
	hosts := map[string]*host{}
	for _, id := range c.Servers {
		hosts[id] = &host{id: id, bootstrap: Members{Voters: voters}}
		hosts[id].boot()
	}
	return hosts, object{
		"ready": true, "implementation": object{"name": "fuzz-go"}, "does": does,
		"options": options, "can": []string{"crash"},
	}
}

func main() {
	if slices.Contains(os.Args[1:], "--list-bugs") {
		for _, b := range plantedBugs {
			fmt.Printf("%s\t%s\n", b[0], b[1])
		}
		return
	}
	known := slices.ContainsFunc(plantedBugs, func(b [2]string) bool { return bug(b[0]) })
	if activeBug != "" && !known {
		log.Fatalf("unknown RAFT_BUG: %s", activeBug)
	}
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	var current *cluster
	var hosts map[string]*host
	for {
		var request struct {
			Init  *cluster
			Event *event
		}
		if err := in.Decode(&request); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var response object
		if request.Event != nil {
			response = hosts[request.Event.Server].step(request.Event)
		} else {
			if request.Init != nil {
				current = request.Init
			}
			hosts, response = create(current)
		}
		if err := out.Encode(response); err != nil {
			log.Fatal(err)
		}
	}
}
