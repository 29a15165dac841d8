package adapter

import (
	"slices"

	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
	"raftconformance/lab/layout"
)

// encodeMessages converts a step's messages to the trace format, ordered by recipient.
func (s *session) encodeMessages(messages []cluster.Message) []object {
	slices.SortStableFunc(messages, func(a, b cluster.Message) int { return a.Dest() - b.Dest() })
	var sent []object
	for _, m := range messages {
		args := fields.CopyOf(m.Args)
		rpc := s.layout.RPCOf(m.Method, args)
		if rpc == nil {
			s.host.Refuse("the solution calls " + m.Method + ", which it did not do in the first run")
		}
		message := s.encodeRequest(rpc, args)
		if m.IsReply {
			message = encodeReply(rpc, message, fields.Live{Value: m.Reply})
		}
		if message["lastIncludedIndex"] == int64(0) {
			message = asHeartbeat(message, m.IsReply)
		}
		message["dest"], message["note"] = s.names[m.Dest()], m.ID
		sent = append(sent, message)
	}
	return sent
}

func (s *session) encodeRequest(rpc *layout.RPC, args fields.Copy) object {
	request := object{"type": rpc.Kind + "Request"}
	for name, number := range rpc.Numbers {
		if number != nil {
			request[name] = number.Read(args)
		}
	}
	switch {
	case rpc.Entries != nil:
		request["entries"] = rpc.Entries.Read(args, rpc.Overlap, s.cluster.IsCommand)
	case rpc.Kind == layout.AppendEntries:
		request["entries"] = []layout.Entry{}
	case rpc.Kind == layout.InstallSnapshot:
		request["done"] = true // The labs send a snapshot in one piece.
	}
	return request
}

// encodeReply converts a reply. The paper's replies do not say which request they belong to, so the
// acknowledged index comes from the request. A reply's own term matters only if it is higher, and many
// solutions fill it in before they adopt the request's term.
func encodeReply(rpc *layout.RPC, request object, reply fields.Source) object {
	response := object{"type": rpc.Kind + "Response"}
	term, hasTerm := request["term"].(int64)
	hasTerm = hasTerm && rpc.ReplyTerm != nil
	if hasTerm {
		response["term"] = max(term, rpc.ReplyTerm.Read(reply))
	}
	switch {
	case rpc.Kind == layout.InstallSnapshot:
		if index, ok := request["lastIncludedIndex"]; ok && hasTerm {
			isDone := response["term"] == term && (rpc.Success == nil || rpc.Success.Read(reply))
			response["lastIncludedIndex"], response["done"] = index, isDone
		}
	case rpc.Success == nil:
	case rpc.Kind == layout.RequestVote:
		response["voteGranted"] = rpc.Success.Read(reply)
	default:
		response["success"] = rpc.Success.Read(reply)
		if previous, ok := request["prevLogIndex"].(int64); ok && rpc.Success.Read(reply) {
			response["matchIndex"] = previous + int64(len(request["entries"].([]layout.Entry)))
		}
	}
	return response
}

// asHeartbeat converts a message about an empty snapshot. Some leaders send one before they have taken
// any, which is harmless, but which the specification cannot do. It says as much as a heartbeat.
func asHeartbeat(message object, isReply bool) object {
	heartbeat := object{"type": "AppendEntriesRequest", "prevLogIndex": 0, "prevLogTerm": 0, "entries": []layout.Entry{}, "leaderCommit": 0}
	if isReply {
		heartbeat = object{"type": "AppendEntriesResponse", "success": message["done"], "matchIndex": 0}
	}
	if term, ok := message["term"]; ok {
		heartbeat["term"] = term
	}
	return heartbeat
}
