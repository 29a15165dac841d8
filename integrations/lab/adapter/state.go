package adapter

import (
	"slices"

	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
	"raftconformance/lab/layout"
)

// roleTracker derives a server's role from GetState and its messages. A field for the role would say
// less: solutions set it before or after they raise their term, or have no candidates at all.
type roleTracker struct {
	term                  int64
	isLeader, isCandidate bool
	// highestHeard is the highest term of any message that the server has received.
	highestHeard int64
}

// update takes the results of GetState after an event.
func (r *roleTracker) update(term int64, isLeader bool, e event, sent []object) {
	hearsLeader := false
	if m := e.Message; m != nil {
		r.highestHeard = max(r.highestHeard, m.Term)
		hearsLeader = m.Term == term && (m.Type == "AppendEntriesRequest" || m.Type == "InstallSnapshotRequest")
	}
	if term != r.term {
		asksForVote := func(m object) bool { return m["type"] == "RequestVoteRequest" && m["term"] == term }
		r.isCandidate = term > max(r.term, r.highestHeard) || slices.ContainsFunc(sent, asksForVote)
	}
	r.term, r.isLeader, r.isCandidate = term, isLeader, r.isCandidate && !isLeader && !hearsLeader
}

func (r *roleTracker) role() string {
	switch {
	case r.isLeader:
		return "Leader"
	case r.isCandidate:
		return "Candidate"
	}
	return "Follower"
}

// report returns the response for a step, with every variable that the layout has.
func (s *session) report(server *cluster.Server, sent []object) object {
	l, raft, role := s.layout, fields.Live{Value: server.Raft}, &s.roles[server.ID]
	state := object{"currentTerm": role.term, "role": role.role()}
	if l.VotedFor != nil {
		state["votedFor"] = nil
		// No server votes in term 0, so the field's initial value does not matter.
		if id := l.VotedFor.Read(raft) - 1; id >= 0 && id < int64(len(s.names)) && role.term > 0 {
			state["votedFor"] = s.names[id]
		}
	}
	if l.MatchIndex != nil && role.isLeader {
		matchIndex := object{}
		for peer, name := range s.names {
			if peer != server.ID {
				matchIndex[name] = l.ReadMatchIndex(raft, peer)
			}
		}
		state["matchIndex"] = matchIndex
	}
	response := object{"state": state, "sent": append([]object{}, sent...)}
	if isServiceCurrent := s.addLog(state, server); isServiceCurrent {
		response["executed"], response["digest"] = server.Service.Executed, server.Service.Digest
	}
	s.states[server.ID] = state
	return response
}

// addLog adds the log and the indexes into it to a state. It returns false if the service has yet to
// receive the server's snapshot.
func (s *session) addLog(state object, server *cluster.Server) bool {
	l, raft := s.layout, fields.Live{Value: server.Raft}
	saved := cluster.DecodeSnapshot(server.Disk.Snapshot).Applied
	log := layout.LogState{SnapshotIndex: saved}
	if l.Log != nil {
		log = l.Log.Read(raft, s.cluster.IsCommand)
		state["log"] = log.Entries
	}
	if snapshot := (object{"lastIncludedIndex": log.SnapshotIndex}); l.Log != nil && l.Log.Snapshot != nil {
		if log.SnapshotIndex == 0 || log.SnapshotTerm > 0 {
			snapshot["lastIncludedTerm"] = log.SnapshotTerm
		}
		state["snapshot"] = snapshot
	}
	// The entries in a snapshot are committed and applied, even if the solution notes that only later.
	commitIndex, applied := log.SnapshotIndex, server.Service.Applied
	if l.CommitIndex != nil {
		if l.CommitsFromSnapshot {
			commitIndex += l.CommitIndex.Read(raft)
		} else {
			commitIndex = max(commitIndex, l.CommitIndex.Read(raft))
		}
		state["commitIndex"] = commitIndex
	}
	if l.HidesNoOps {
		applied = withNoOps(log, applied-saved, commitIndex)
	}
	state["lastApplied"] = max(applied, log.SnapshotIndex)
	return applied >= log.SnapshotIndex
}

// withNoOps returns the last index that a service has passed, given the number of commands that it
// has applied since the snapshot. It passes a committed no-op without hearing of it.
func withNoOps(log layout.LogState, commands, commitIndex int64) int64 {
	if commands < 0 {
		return 0
	}
	index := log.SnapshotIndex
	for _, entry := range log.Entries {
		if commands == 0 && (entry.Command != nil || index >= commitIndex) {
			break
		}
		if entry.Command != nil {
			commands--
		}
		index++
	}
	return index
}
