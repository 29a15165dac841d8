package main

import (
	"errors"
	"slices"
)

var (
	errNotLeader        = errors.New("not the leader")
	errTransferring     = errors.New("a leadership transfer is in progress")
	errChangePending    = errors.New("a membership change is in progress")
	errTermUncommitted  = errors.New("no entry of this term is committed yet")
	errBadTarget        = errors.New("the operation does not apply to that server")
	errNothingToCompact = errors.New("nothing to compact")
)

func (n *Node) becomeLeader() {
	n.role, n.leader, n.votes = Leader, n.ID, nil
	n.peers = map[string]*progress{}
	n.Clock.Stop(ElectionTimer)
	n.Clock.Set(HeartbeatTimer, heartbeatInterval, n.onHeartbeat)
	n.replicate(Entry{})
}

func (n *Node) onHeartbeat() {
	n.Clock.Set(HeartbeatTimer, heartbeatInterval, n.onHeartbeat)
	n.broadcast()
}

// replicate appends an entry to the leader's log and sends it out.
func (n *Node) replicate(e Entry) {
	e.Index, e.Term = n.log.last()+1, n.term
	n.appendEntries([]Entry{e})
	all := n.members.all()
	for _, id := range all {
		if id != n.ID && n.peers[id] == nil {
			n.peers[id] = &progress{next: e.Index}
		}
	}
	for id := range n.peers {
		if !slices.Contains(all, id) {
			delete(n.peers, id)
		}
	}
	n.broadcast()
	n.maybeCommit()
}

func (n *Node) broadcast() {
	for _, id := range n.members.all() {
		if id != n.ID {
			n.sendAppend(id)
		}
	}
}

func (n *Node) sendAppend(to string) {
	prev := n.peers[to].next - 1
	if snap := n.log.snap; prev < snap.Index {
		n.send(Message{Kind: MsgSnapshot, To: to, Snapshot: &snap})
		return
	}
	entries := n.log.after(prev)
	n.send(Message{
		Kind: MsgAppend, To: to, Index: prev, LogTerm: n.log.term(prev), Commit: n.commit,
		Entries: slices.Clone(entries[:min(len(entries), n.MaxBatch)]),
	})
}

func (n *Node) onAck(m Message) {
	if n.role != Leader {
		return
	}
	p := n.peers[m.From]
	if p == nil && !bug("removed-peer-panic") { // BUG
		return
	}
	if !m.OK {
		if m.Kind == MsgAppendResp && m.Index == p.next-1 && m.Index > p.match {
			p.next--
			n.sendAppend(m.From)
		}
		return
	}
	if bug("snapshot-keeps-next") && m.Kind == MsgSnapshotResp { // BUG
		return
	}
	if m.Index <= p.match {
		return
	}
	p.match, p.next = m.Index, max(p.next, m.Index+1)
	n.maybeCommit()
	if n.role != Leader {
		return
	}
	if p.next <= n.log.last() {
		n.sendAppend(m.From)
	}
	n.maybeHandOver(m.From)
}

func (n *Node) maybeCommit() {
	counted, quorum := n.members.Voters, n.members.quorum()
	if bug("learner-acks-count") { // BUG
		counted = n.members.all()
	}
	if bug("removed-leader-counts") && !n.members.isVoter(n.ID) { // BUG
		counted = append(slices.Clone(counted), n.ID)
	}
	if bug("even-median") { // BUG
		quorum = (len(counted) + 1) / 2
	}
	matches := make([]int, len(counted))
	for i, id := range counted {
		if id == n.ID {
			matches[i] = n.log.last()
		} else {
			matches[i] = n.peers[id].match
		}
	}
	slices.Sort(matches)
	index := matches[len(matches)-quorum]
	if index <= n.commit || n.log.term(index) != n.term {
		return
	}
	n.commitTo(index)
	if n.commit >= n.membersIndex && !n.members.isVoter(n.ID) {
		n.becomeFollower("")
	}
}

func (n *Node) accepting() error {
	if n.role != Leader {
		return errNotLeader
	}
	if n.transferee != "" {
		return errTransferring
	}
	return nil
}

// Propose appends a command.
func (n *Node) Propose(command string) error {
	if err := n.accepting(); err != nil {
		return err
	}
	n.replicate(Entry{Command: &command})
	return nil
}

// AddVoter adds a voter, or promotes a learner.
func (n *Node) AddVoter(id string) error {
	next := n.members.without(id)
	next.Voters = append(next.Voters, id)
	return n.changeMembers(next, !n.members.isVoter(id))
}

// RemoveVoter removes a voter, which may be the leader but not the last voter.
func (n *Node) RemoveVoter(id string) error {
	next := n.members.without(id)
	return n.changeMembers(next, n.members.isVoter(id) && len(next.Voters) > 0)
}

// AddLearner adds a member that receives the log but does not vote.
func (n *Node) AddLearner(id string) error {
	next := n.members.without(id)
	next.Learners = append(next.Learners, id)
	return n.changeMembers(next, !n.members.isVoter(id) && !n.members.isLearner(id))
}

// RemoveLearner removes a learner.
func (n *Node) RemoveLearner(id string) error {
	return n.changeMembers(n.members.without(id), n.members.isLearner(id))
}

func (n *Node) changeMembers(next Members, valid bool) error {
	if err := n.accepting(); err != nil {
		return err
	}
	if !valid {
		return errBadTarget
	}
	if n.membersIndex > n.commit && !bug("overlapping-changes") { // BUG
		return errChangePending
	}
	if n.log.term(n.commit) != n.term && !bug("change-before-commit") { // BUG
		return errTermUncommitted
	}
	n.replicate(Entry{Members: &next})
	return nil
}

// Transfer hands leadership to another voter, and gives up after an election timeout.
func (n *Node) Transfer(to string) error {
	if err := n.accepting(); err != nil {
		return err
	}
	if to == n.ID || !n.members.isVoter(to) {
		return errBadTarget
	}
	n.transferee = to
	if !bug("transfer-never-expires") { // BUG
		n.Clock.Set(TransferTimer, electionTimeout, func() { n.transferee = "" })
	}
	if !n.maybeHandOver(to) {
		n.sendAppend(to)
	}
	return nil
}

func (n *Node) maybeHandOver(id string) bool {
	ready := id == n.transferee && n.peers[id].match == n.log.last()
	if ready {
		n.send(Message{Kind: MsgTimeoutNow, To: id})
	}
	return ready
}
