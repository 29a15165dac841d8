// This file converts the entries and messages of hashicorp/raft to the trace format.

package rafttrace

import "github.com/hashicorp/raft"

func encodeEntries(entries []*raft.Log) []Object {
	all := make([]Object, len(entries))
	for k, entry := range entries {
		all[k] = Object{"term": entry.Term}
		switch {
		case entry.Type == raft.LogNoop || entry.Index == bootstrapEntry.index:
			all[k]["value"] = nil
		case entry.Type == raft.LogConfiguration:
			all[k]["configuration"] = encodeConfiguration(raft.DecodeConfiguration(entry.Data))
		default:
			all[k]["value"] = Command(entry.Data)
		}
	}
	return all
}

func encodeConfiguration(configuration raft.Configuration) Object {
	voters, learners := []raft.ServerID{}, []raft.ServerID{}
	for _, server := range configuration.Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, server.ID)
		} else {
			learners = append(learners, server.ID)
		}
	}
	return Object{"voters": voters, "newVoters": []string{}, "learners": learners}
}

func encodeRequest(request any, dest string) Object {
	encoded := Object{"source": string(request.(raft.WithRPCHeader).GetRPCHeader().ID), "dest": dest}
	switch m := request.(type) {
	case *raft.RequestPreVoteRequest:
		with(encoded, Object{"type": "PreVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm})
	case *raft.RequestVoteRequest:
		with(encoded, Object{
			"type": "RequestVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm,
			"leadershipTransfer": m.LeadershipTransfer,
		})
	case *raft.AppendEntriesRequest:
		with(encoded, Object{
			"type": "AppendEntriesRequest", "term": m.Term, "prevLogIndex": m.PrevLogEntry, "prevLogTerm": m.PrevLogTerm,
			"entries": encodeEntries(m.Entries), "leaderCommit": m.LeaderCommitIndex,
		})
	case *raft.InstallSnapshotRequest:
		with(encoded, Object{
			"type": "InstallSnapshotRequest", "term": m.Term, "lastIncludedIndex": m.LastLogIndex, "lastIncludedTerm": m.LastLogTerm,
			"configuration": encodeConfiguration(raft.DecodeConfiguration(m.Configuration)), "offset": 0, "done": true,
		})
	case *raft.TimeoutNowRequest:
		encoded["type"] = "TimeoutNowRequest"
	}
	return encoded
}

// encodeResponse converts a response to the trace format and reports whether the request was
// accepted. It returns nil if the paper has no equivalent response.
func encodeResponse(encodedRequest Object, response any) (encoded Object, accepted bool) {
	encoded = Object{"source": encodedRequest["dest"], "dest": encodedRequest["source"]}
	switch m := response.(type) {
	case *raft.RequestPreVoteResponse:
		return with(encoded, Object{"type": "PreVoteResponse", "term": m.Term, "voteGranted": m.Granted}), m.Granted
	case *raft.RequestVoteResponse:
		return with(encoded, Object{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": m.Granted}), m.Granted
	case *raft.AppendEntriesResponse:
		if encoded["matchIndex"] = 0; m.Success {
			encoded["matchIndex"] = encodedRequest["prevLogIndex"].(uint64) + uint64(len(encodedRequest["entries"].([]Object)))
		}
		return with(encoded, Object{"type": "AppendEntriesResponse", "term": m.Term, "success": m.Success}), m.Success
	case *raft.InstallSnapshotResponse:
		encoded["lastIncludedIndex"] = encodedRequest["lastIncludedIndex"]
		return with(encoded, Object{"type": "InstallSnapshotResponse", "term": m.Term, "done": m.Success}), m.Success
	}
	return nil, false
}
