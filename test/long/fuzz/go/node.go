package main

import (
	"math"
	"math/rand"
	"time"
)

const (
	electionTimeout   = 150 * time.Millisecond
	heartbeatInterval = 50 * time.Millisecond
)

// Role is a node's part in the current term.
type Role int

const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

// Config holds a node's settings and dependencies.
type Config struct {
	ID        string
	Bootstrap Members
	MaxBatch  int
	Clock     Clock
	Transport Transport
	Storage   Storage
	Machine   StateMachine
}

type progress struct{ next, match int }

// Node is a Raft server with PreVote, single-server membership changes, leadership transfer
// and snapshots. It is not safe for concurrent use.
type Node struct {
	Config
	role            Role
	term            int
	vote            string
	log             raftLog
	commit, applied int
	members         Members
	membersIndex    int
	leader          string
	leaderSeen      time.Duration
	votes           map[string]int
	peers           map[string]*progress
	transferee      string
}

// NewNode starts a follower from whatever its storage holds.
func NewNode(c Config) *Node {
	n := &Node{Config: c}
	term, vote, snap, entries := c.Storage.Load()
	n.term, n.vote, n.log.snap.Members = term, vote, c.Bootstrap
	if snap != nil {
		n.log.snap, n.commit, n.applied = *snap, snap.Index, snap.Index
		c.Machine.Restore(snap.Data)
	}
	// Finish trimming the log if a crash came right after a snapshot was saved.
	if base := n.log.snap.Index; len(entries) > 0 && entries[0].Index <= base {
		if i := base - entries[0].Index; i < len(entries) && entries[i].Term == snap.Term {
			entries = entries[i+1:]
			c.Storage.DeleteRange(0, base)
		} else {
			entries = nil
			c.Storage.DeleteRange(0, math.MaxInt)
		}
	}
	n.log.entries = entries
	n.reloadMembers()
	if bug("restart-ignores-config") { // BUG
		n.members, n.membersIndex = n.log.snap.Members, n.log.snap.Index
	}
	if bug("restart-commits-log") { // BUG
		n.commitTo(n.log.last())
	}
	n.resetElectionTimer()
	return n
}

func (n *Node) send(m Message) {
	m.From = n.ID
	if m.Term == 0 {
		m.Term = n.term
	}
	n.Transport.Send(m)
}

// Step handles one incoming message.
func (n *Node) Step(m Message) {
	// These two carry a term that has not started yet.
	proposed := m.Kind == MsgPreVote || m.Kind == MsgPreVoteResp && m.OK
	if m.Term > n.term && !proposed {
		n.term, n.vote = m.Term, ""
		if !bug("term-not-saved") { // BUG
			n.Storage.SaveState(n.term, n.vote)
		}
		n.becomeFollower("")
	}
	staleAck := bug("stale-ack-counted") && m.Kind == MsgAppendResp // BUG
	if m.Term < n.term && !staleAck {
		n.rejectStale(m)
		return
	}
	switch m.Kind {
	case MsgPreVote:
		n.onPreVote(m)
	case MsgVote:
		n.onVote(m)
	case MsgPreVoteResp:
		if n.role == PreCandidate && m.OK && m.Term == n.term+1 {
			n.countVote(m.From)
		}
		if bug("prevote-counts-as-vote") && n.role == Candidate && m.OK { // BUG
			n.countVote(m.From)
		}
	case MsgVoteResp:
		if n.role == Candidate && m.OK {
			n.countVote(m.From)
		}
	case MsgAppend:
		n.onAppend(m)
	case MsgSnapshot:
		n.onSnapshot(m)
	case MsgAppendResp, MsgSnapshotResp:
		n.onAck(m)
	case MsgTimeoutNow:
		if n.role != Leader && n.members.isVoter(n.ID) {
			n.campaign(true)
		}
	}
}

// rejectStale tells the sender of an old request about the current term.
func (n *Node) rejectStale(m Message) {
	switch m.Kind {
	case MsgPreVote:
		n.send(Message{Kind: MsgPreVoteResp, To: m.From})
	case MsgVote:
		n.send(Message{Kind: MsgVoteResp, To: m.From})
	case MsgAppend:
		if !bug("stale-leader-unanswered") { // BUG
			n.send(Message{Kind: MsgAppendResp, To: m.From, Index: m.Index})
		}
	case MsgSnapshot:
		n.send(Message{Kind: MsgSnapshotResp, To: m.From, Index: m.Snapshot.Index})
	}
}

func (n *Node) becomeFollower(leader string) {
	if n.role == Leader || leader != "" {
		n.resetElectionTimer()
	}
	n.Clock.Stop(HeartbeatTimer)
	n.Clock.Stop(TransferTimer)
	if !bug("transfer-survives-term") { // BUG
		n.transferee = ""
	}
	n.role, n.votes, n.peers = Follower, nil, nil
	n.leader, n.leaderSeen = leader, n.Clock.Now()
}

func (n *Node) resetElectionTimer() {
	jitter := time.Duration(rand.Int63n(int64(electionTimeout)))
	n.Clock.Set(ElectionTimer, electionTimeout+jitter, n.onElectionTimeout)
}

func (n *Node) onElectionTimeout() {
	// A server may still be needed as leader until its removal is committed. A restart resets
	// the commit index, but every configuration except the latest is known to be committed.
	committed, _ := n.log.membersAt(max(n.commit, n.membersIndex-1))
	if !n.members.isVoter(n.ID) && !committed.isVoter(n.ID) {
		n.resetElectionTimer()
		return
	}
	if !bug("precandidate-no-timer") { // BUG
		n.resetElectionTimer()
	}
	n.role = PreCandidate
	if !bug("leader-never-forgotten") { // BUG
		n.leader = ""
	}
	n.canvass(Message{Kind: MsgPreVote, Term: n.term + 1})
}

func (n *Node) campaign(transfer bool) {
	n.role, n.leader = Candidate, ""
	n.term, n.vote = n.term+1, n.ID
	if bug("own-vote-not-saved") { // BUG
		n.Storage.SaveState(n.term, "")
	} else {
		n.Storage.SaveState(n.term, n.vote)
	}
	n.resetElectionTimer()
	n.canvass(Message{Kind: MsgVote, Transfer: transfer})
}

func (n *Node) canvass(m Message) {
	n.votes = map[string]int{}
	m.Index, m.LogTerm = n.log.last(), n.log.lastTerm()
	for _, m.To = range n.members.Voters {
		if m.To != n.ID {
			n.send(m)
		}
	}
	n.countVote(n.ID)
}

func (n *Node) countVote(from string) {
	if n.votes[from] == 0 || bug("votes-counted-twice") { // BUG
		n.votes[from]++
	}
	total := 0
	for _, id := range n.members.Voters {
		total += n.votes[id]
	}
	if total < n.members.quorum() {
		return
	}
	if n.role == PreCandidate {
		n.campaign(false)
	} else {
		n.becomeLeader()
	}
}

func (n *Node) upToDate(m Message) bool {
	if bug("up-to-date-needs-both") { // BUG
		return m.LogTerm >= n.log.lastTerm() && m.Index >= n.log.last()
	}
	return m.LogTerm > n.log.lastTerm() || m.LogTerm == n.log.lastTerm() && m.Index >= n.log.last()
}

func (n *Node) hasLiveLeader() bool {
	if bug("leader-never-forgotten") { // BUG
		return n.leader != ""
	}
	return n.role == Leader || n.leader != "" && n.Clock.Now()-n.leaderSeen < electionTimeout
}

func (n *Node) onPreVote(m Message) {
	resp := Message{Kind: MsgPreVoteResp, To: m.From}
	if m.Term > n.term && !n.hasLiveLeader() && n.upToDate(m) {
		resp.OK, resp.Term = true, m.Term
	}
	n.send(resp)
}

func (n *Node) onVote(m Message) {
	grant := (n.vote == "" || n.vote == m.From) && n.upToDate(m)
	if grant {
		n.vote = m.From
		n.Storage.SaveState(n.term, n.vote)
		n.resetElectionTimer()
	}
	n.send(Message{Kind: MsgVoteResp, To: m.From, OK: grant})
}

func (n *Node) reloadMembers() {
	n.members, n.membersIndex = n.log.membersAt(n.log.last())
}

func (n *Node) appendEntries(entries []Entry) {
	skip := bug("leader-skips-write") && n.role == Leader && n.log.lastTerm() < n.term // BUG
	if !skip {
		n.Storage.Append(entries)
	}
	n.log.entries = append(n.log.entries, entries...)
	for _, e := range entries {
		if e.Members != nil {
			n.members, n.membersIndex = *e.Members, e.Index
		}
	}
}

func (n *Node) truncateFrom(index int) {
	n.Storage.DeleteRange(index, math.MaxInt)
	n.log.entries = n.log.entries[:index-n.log.snap.Index-1]
	if !bug("config-survives-truncate") { // BUG
		n.reloadMembers()
	}
}

func (n *Node) onAppend(m Message) {
	n.becomeFollower(m.From)
	// Whatever the snapshot covers is committed, and so matches the leader's log.
	matches := m.Index < n.log.snap.Index || n.log.has(m.Index, m.LogTerm)
	if bug("commit-before-check") { // BUG
		n.commitTo(min(m.Commit, n.log.last()))
	}
	if !matches {
		n.send(Message{Kind: MsgAppendResp, To: m.From, Index: m.Index})
		return
	}
	for i, e := range m.Entries {
		if e.Index <= n.log.snap.Index || n.log.has(e.Index, e.Term) {
			continue
		}
		if e.Index <= n.log.last() {
			n.truncateFrom(e.Index)
		}
		n.appendEntries(m.Entries[i:])
		break
	}
	covered := m.Index + len(m.Entries)
	n.commitTo(min(m.Commit, covered))
	if bug("ack-whole-log") { // BUG
		covered = n.log.last()
	}
	n.send(Message{Kind: MsgAppendResp, To: m.From, Index: covered, OK: true})
}

func (n *Node) commitTo(index int) {
	n.commit = max(n.commit, index)
	for n.applied < n.commit {
		n.applied++
		if command := n.log.at(n.applied).Command; command != nil {
			n.Machine.Apply(*command)
		}
	}
}

func (n *Node) onSnapshot(m Message) {
	n.becomeFollower(m.From)
	snap := *m.Snapshot
	if snap.Index > n.commit {
		if !bug("snapshot-not-saved") { // BUG
			n.Storage.SaveSnapshot(snap)
		}
		if n.log.has(snap.Index, snap.Term) {
			n.Storage.DeleteRange(0, snap.Index)
			n.log = raftLog{snap, n.log.after(snap.Index)}
		} else {
			n.Storage.DeleteRange(0, math.MaxInt)
			n.log = raftLog{snap: snap}
		}
		if !bug("snapshot-not-restored") { // BUG
			n.Machine.Restore(snap.Data)
		}
		n.commit, n.applied = snap.Index, snap.Index
		n.reloadMembers()
	}
	n.send(Message{Kind: MsgSnapshotResp, To: m.From, Index: snap.Index, OK: true})
}

// Compact replaces the applied entries with a snapshot.
func (n *Node) Compact() error {
	if n.applied == n.log.snap.Index {
		return errNothingToCompact
	}
	snap := Snapshot{Index: n.applied, Term: n.log.term(n.applied), Data: n.Machine.Save()}
	snap.Members, _ = n.log.membersAt(n.applied)
	if bug("snapshot-latest-config") { // BUG
		snap.Members = n.members
	}
	if bug("snapshot-current-term") { // BUG
		snap.Term = n.term
	}
	n.Storage.SaveSnapshot(snap)
	n.Storage.DeleteRange(0, snap.Index)
	n.log = raftLog{snap, n.log.after(snap.Index)}
	return nil
}
