package node

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// Denials holds the votes and pre-votes that were denied since a server's last election timeout.
type Denials []denial

type denial struct {
	kind       pb.MessageType
	from, term uint64
}

// Reverses notes m if it is a denial, and reports whether it grants a vote that its sender has denied
// in the same campaign. term is the recipient's term.
func (all *Denials) Reverses(m *pb.Message, term uint64) bool {
	if m.GetType() != pb.MsgVoteResp && m.GetType() != pb.MsgPreVoteResp {
		return false
	}
	d := denial{m.GetType(), m.GetFrom(), term}
	if m.GetReject() {
		*all = append(*all, d)
	}
	return !m.GetReject() && slices.Contains(*all, d)
}
