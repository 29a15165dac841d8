// This file turns the events of a hashicorp/raft server into trace lines. All of its methods run on
// the recorder goroutine.

package rafttrace

import (
	"slices"

	"github.com/hashicorp/raft"
)

// Steps of the main goroutine.

// onRoleChange handles a change of the library's RaftState. The library has one state for
// candidates and pre-candidates, so onPreVote and onElection record those roles.
func (w *watcher) onRoleChange(state raft.RaftState) {
	if state == raft.Follower {
		w.timeoutNow = nil
	}
	switch {
	case state != raft.Follower:
		w.elected = state == raft.Leader
	case w.handling != nil:
		w.handling.demoted = true
	case w.role == "Leader":
		// Record every such step-down as a lost quorum, even one caused by a response with a higher
		// term, because the library does not adopt that term.
		w.recordCommit()
		w.role, w.elected = "Follower", false
		w.write(Object{"action": "QuorumContactLapsed"})
	}
}

func (w *watcher) adoptTerm(term uint64) {
	w.term, w.role, w.vote = term, "Follower", Object{"votedFor": nil}
}

// onNewTerm handles a term that the main goroutine has taken from a message and persisted. The term
// of a request gets a line of its own, because the server can crash before its next write.
func (w *watcher) onNewTerm(term uint64) {
	w.acceptHeartbeats(func(earlier uint64) bool { return earlier < term })
	if term <= w.term {
		return
	}
	if w.adoptTerm(term); w.handling != nil {
		w.write(Object{"actions": []string{"UpdateTerm"}, "message": w.handling.request})
	} else if denial, ok := w.denials[term]; ok {
		w.write(handleLine(denial))
	} else {
		// The term comes from a vote in the server's own campaign.
		w.write(Object{"action": "UpdateTerm"})
	}
}

func (w *watcher) onPreVote() {
	w.recordCommit()
	w.role, w.timeoutNow = "PreCandidate", nil
	w.write(Object{"action": "BecomePreCandidate"}, w.voteRequests(Object{"type": "PreVoteRequest", "term": w.term + 1})...)
}

// onElection handles the term of a new campaign. The library stores the candidate's own vote later,
// and never counts it if it crashes first, so the lines omit votedFor until onVoteStored.
func (w *watcher) onElection(term uint64) {
	line := Object{"action": "Timeout"}
	if w.timeoutNow != nil {
		line = handleLine(w.timeoutNow)
	} else if w.preVote {
		line["action"] = "BecomeCandidate"
	}
	w.recordCommit()
	requests := w.voteRequests(Object{"type": "RequestVoteRequest", "term": term, "leadershipTransfer": w.timeoutNow != nil})
	w.term, w.role, w.vote, w.timeoutNow = term, "Candidate", Object{}, nil
	w.write(line, requests...)
}

func (w *watcher) onVoteStored() {
	if w.handling != nil {
		w.handling.voted = true
	} else if len(w.vote) == 0 { // otherwise, a heartbeat has ended the campaign's term
		w.vote = Object{"votedFor": w.me}
	}
}

// voteRequests returns the requests of a campaign. The library sends each one from a goroutine of
// its own, possibly after the campaign has ended, so they are recorded when it begins. The lines
// of the voters show the requests that were really sent.
func (w *watcher) voteRequests(fields Object) (requests []Object) {
	for _, id := range votersOf(w.configuration()) {
		if id != w.me {
			requests = append(requests, with(Object{
				"source": w.me, "dest": id, "lastLogIndex": w.last.index, "lastLogTerm": w.last.term,
			}, fields))
		}
	}
	return requests
}

func (w *watcher) configuration() raft.Configuration {
	return w.raft.GetConfiguration().Configuration()
}

func (w *watcher) configurationState() Object {
	return Object{"configuration": encodeConfiguration(w.configuration())}
}

func votersOf(configuration raft.Configuration) (ids []string) {
	for _, server := range configuration.Servers {
		if server.Suffrage == raft.Voter {
			ids = append(ids, string(server.ID))
		}
	}
	return ids
}

// withEntries moves the end of the log to the last of entries, and adds them to line. A
// follower can store entries that its snapshot already covers, which the line omits.
func (w *watcher) withEntries(line Object, entries []*raft.Log) Object {
	if len(entries) == 0 {
		return line
	}
	last := entries[len(entries)-1]
	w.last = position{last.Index, last.Term}
	if k := slices.IndexFunc(entries, func(entry *raft.Log) bool { return entry.Index > w.snapshot.index }); k >= 0 {
		line["state"] = Object{"logTail": Object{"from": entries[k].Index, "entries": encodeEntries(entries[k:])}}
	}
	return line
}

func (w *watcher) onAppend(entries []*raft.Log) {
	if w.handling != nil {
		w.handling.entries = entries
		return
	}
	w.recordCommit()
	line := Object{"action": "ClientRequest"}
	switch entries[0].Type {
	case raft.LogNoop:
		w.role, w.elected, line["action"] = "Leader", false, "BecomeLeader"
	case raft.LogConfiguration:
		line = w.changeLine(raft.DecodeConfiguration(entries[0].Data))
	}
	w.write(w.withEntries(line, entries))
}

// changeLine names the change that removes or demotes a voter. The checker infers all other changes
// from the entry.
func (w *watcher) changeLine(next raft.Configuration) Object {
	for _, id := range votersOf(w.configuration()) {
		if !slices.Contains(votersOf(next), id) {
			return Object{"action": "RemoveServer", "args": Object{"j": id}}
		}
	}
	return Object{}
}

// onResponseSent records that the main goroutine has handled a request. It omits a vote denial,
// unless the request was from an earlier term. In the trace, the request of an omitted denial
// appears to have been lost.
func (w *watcher) onResponseSent(resp raft.RPCResponse) {
	s := w.handling
	response, accepted := encodeResponse(s.request, resp.Response)
	if resp.Error != nil {
		return
	}
	if response == nil {
		w.timeoutNow = s.request
		return
	}
	// The response has the term in which the request was handled, except in a pre-vote.
	seen := min(response["term"].(uint64), w.raft.CurrentTerm())
	w.acceptHeartbeats(func(term uint64) bool { return w.hasTakenEffect(term, seen) })
	if s.demoted {
		w.role = "Follower"
	}
	if s.voted {
		w.vote = Object{"votedFor": s.request["source"]}
	}
	if index, ok := s.request["lastIncludedIndex"].(uint64); ok && accepted {
		w.snapshot = position{index, s.request["lastIncludedTerm"].(uint64)}
	}
	_, isVote := response["voteGranted"]
	if accepted || !isVote || s.request["term"].(uint64) < w.term {
		w.commit = max(w.raft.CommitIndex(), w.snapshot.index)
		line := w.withEntries(handleLine(s.request), s.entries)
		if s.installed {
			line["state"] = w.configurationState()
		}
		w.write(line, response)
	}
}

// onSnapshotStored reports whether the snapshot is the one that the main goroutine is installing.
// If so, it records the request as handled, because a crash can no longer undo it. The library
// updates its log and its configuration afterward, so the response is recorded as a second delivery
// of the request, which must change nothing.
func (w *watcher) onSnapshotStored(end position) (isInstalled bool) {
	if w.handling == nil || w.handling.request["lastIncludedIndex"] != end.index {
		return false
	}
	w.onResponseSent(raft.RPCResponse{Response: &raft.InstallSnapshotResponse{Term: w.handling.request["term"].(uint64), Success: true}})
	w.handling.installed = true
	return true
}

// The heartbeat fast path.
//
// A heartbeat handler runs concurrently with the main goroutine, and can change the term and the
// role. The recorder does not prevent that race. It puts the heartbeat before the first step that
// has seen its effects, and after a step that was already in progress.

type heartbeat struct {
	request  Object
	response Object        // nil until the handler returns
	recorded chan struct{} // closed when the response may be sent
}

// hasTakenEffect reports whether a heartbeat of the given term has changed the state, as seen by a
// goroutine that has read currentTerm.
func (w *watcher) hasTakenEffect(term, currentTerm uint64) bool {
	return term <= currentTerm && (term > w.term || w.demoted)
}

// recordHeartbeats records each heartbeat whose place in the trace is known.
func (w *watcher) recordHeartbeats() {
	isIdle := w.handling == nil && !w.writing && !w.elected
	if isIdle {
		w.acceptHeartbeats(func(term uint64) bool { return w.hasTakenEffect(term, w.raft.CurrentTerm()) })
	}
	w.heartbeats = slices.DeleteFunc(w.heartbeats, func(h *heartbeat) bool {
		isReady := h.response != nil && (isIdle || h.response["term"] == w.term && w.role == "Follower")
		if isReady {
			w.write(handleLine(h.request), h.response)
			close(h.recorded)
		}
		return isReady
	})
	w.demoted = w.demoted && len(w.heartbeats) > 0
	if isIdle && w.storedTerm < w.term { // the trace follows the stored term
		w.term = w.storedTerm
		w.write(Object{"action": "UpdateTerm"})
	}
}

// acceptHeartbeats records the current heartbeats whose terms are selected, even if their handlers
// have not returned. Such a heartbeat cannot fail, because it has no entries to check.
func (w *watcher) acceptHeartbeats(selects func(term uint64) bool) {
	w.heartbeats = slices.DeleteFunc(w.heartbeats, func(h *heartbeat) bool {
		term := h.request["term"].(uint64)
		if term < w.term || !selects(term) {
			return false
		}
		w.recordCommit()
		if term > w.term {
			w.adoptTerm(term)
		}
		w.role, w.demoted, w.timeoutNow = "Follower", false, nil
		response, _ := encodeResponse(h.request, &raft.AppendEntriesResponse{Term: term, Success: true})
		w.write(handleLine(h.request), response)
		close(h.recorded)
		return true
	})
}

// Steps of the other goroutines.

func (w *watcher) onSnapshot(end position) {
	if end.index > w.snapshot.index {
		w.recordCommit()
		w.snapshot = end
		w.write(Object{"action": "TakeSnapshot"})
	}
}

// onRequestSent records a request that is about to be sent, unless voteRequests has covered it.
func (w *watcher) onRequestSent(request Object) {
	switch request["type"] {
	case "AppendEntriesRequest":
		w.record(Object{"action": "AppendEntries"}, request)
	case "InstallSnapshotRequest":
		w.onSnapshot(position{request["lastIncludedIndex"].(uint64), request["lastIncludedTerm"].(uint64)})
		w.record(Object{"action": "InstallSnapshot"}, request)
	case "TimeoutNowRequest":
		// Sending TimeoutNow is the only visible part of a leadership transfer, so record the
		// transfer as starting and ending here.
		target := request["dest"].(string)
		request = with(Object{"term": w.term}, request)
		if w.role != "Leader" {
			// The goroutine of a transfer can outlive its leader's role.
			w.record(Object{}, request)
			return
		}
		w.record(Object{"action": "TransferLeadership", "args": Object{"j": target}}, request)
		if slices.Contains(votersOf(w.configuration()), target) {
			w.record(Object{"action": "AbortTransfer"})
		}
	}
}

// onResponseReceived records a response before the library sees it. It omits responses that the
// library will ignore, which are equivalent to lost messages.
func (w *watcher) onResponseReceived(encodedRequest Object, response any) {
	encoded, accepted := encodeResponse(encodedRequest, response)
	_, isVote := encoded["voteGranted"]
	switch term, _ := encoded["term"].(uint64); {
	case isVote && !accepted:
		if term > encodedRequest["term"].(uint64) {
			w.denials[term] = encoded
		}
	case isVote || term == w.term && term == encodedRequest["term"] && w.role == "Leader":
		w.record(handleLine(encoded))
	}
}
