package layout

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftconformance/lab/fields"
)

// layout derives the layout from the observations so far.
func (o *observations) layout() *Layout {
	h := history{observations: o}
	l := &Layout{Parts: o.parts(), FirstTerm: o.firstTerm, Unreached: o.unreached}
	// With pre-votes, an isolated server sends requests, but never raises its term.
	l.UsesPreVote = o.unreached == "start an election" && len(o.exchanges) > 0 && o.exchanges[0].term == o.firstTerm
	if l.Log = h.findLog(); l.Log != nil {
		// With a no-op, the first command is the second entry. It has index 1 only if no-ops are hidden.
		before, _ := h.indexBefore(&l.Log.Entries, o.settled[0].raft)
		h.hiddenNoOps = -before - int64(l.Log.Dummies)
		l.HidesNoOps, l.AppendsNoOp = h.hiddenNoOps > 0, h.hiddenNoOps > 0 || o.commands[0].Index > 1
		if !h.findSnapshot(l.Log) {
			l.Log = nil
		}
	}
	l.VotedFor, l.MatchIndex = h.findVotedFor(), h.findMatchIndex()
	if l.CommitIndex = h.findCommitIndex(false); l.CommitIndex == nil && l.Log != nil {
		l.CommitIndex, l.CommitsFromSnapshot = h.findCommitIndex(true), true
	}
	l.RPCs = h.findRPCs()
	return l
}

// parts returns the parts of the lab that the solution has begun.
func (o *observations) parts() []string {
	parts := []string{"elections"}
	if len(o.commands) > 0 {
		parts = append(parts, "replication")
	}
	if o.hasPersisted {
		parts = append(parts, "crashes")
	}
	if slices.ContainsFunc(o.settled, func(s settled) bool { return s.snapshot > 0 }) {
		parts = append(parts, "compaction")
	}
	return parts
}

// findLog returns the slice that has all commands so far, whenever the cluster has settled without a snapshot.
func (h history) findLog() *Log {
	var states []fields.Copy
	for _, s := range h.settled {
		if s.snapshot == 0 {
			states = append(states, s.raft)
		}
	}
	entries := h.findEntries(states)
	if entries == nil {
		return nil
	}
	first, _ := h.indexBefore(entries, states[0])
	for _, state := range states {
		all := h.sightings(state)[Entries{Path: entries.Path, Command: entries.Command}]
		if len(all) == 0 || all[0].text != h.commands[0].text || all[len(all)-1].position != entries.length(state)-1 {
			return nil
		}
	}
	dummies := entries.length(h.fresh)
	if first > -int64(dummies) {
		return nil
	}
	return &Log{Entries: *entries, Dummies: dummies}
}

// findSnapshot adds the snapshot to the layout of a log. It returns false if the solution takes
// snapshots and their place is unknown, because the indexes of the entries are then unknown too.
func (h history) findSnapshot(log *Log) bool {
	var indexes, terms []fields.Sample
	dummies := map[int]bool{}
	for _, s := range h.settled {
		index := h.logIndex(s.snapshot)
		indexes = append(indexes, fields.Sample{In: s.raft, Want: index})
		if index > 0 {
			terms = append(terms, fields.Sample{In: s.raft, Want: h.termAt(index)})
			dummies[log.length(s.raft)-int(h.logIndex(s.applied)-index)] = true
		}
	}
	if len(terms) == 0 {
		return true
	}
	const hint = "snap|include|base"
	log.Snapshot = &Snapshot{
		Index: fields.Search{Samples: indexes, Offsets: indexOffsets, Hint: hint}.Find(),
		Term:  fields.Search{Samples: append(terms, fields.Sample{}), Offsets: h.termOffsets(), Hint: hint}.Find(),
	}
	log.Snapshot.Dummies = slices.Min(slices.Collect(maps.Keys(dummies)))
	return log.Snapshot.Index != nil && len(dummies) == 1 && log.Snapshot.Dummies >= 0
}

// shouldGrant reports whether the recipient of a vote request had to grant its vote. It returns false
// as its second result if the recipient had already reached the request's term.
func (h history) shouldGrant(e *exchange) (grants, isKnown bool) {
	for _, other := range h.exchanges {
		if other.from == e.to && other.term == e.term {
			return false, false
		}
	}
	return e.replyTerm <= e.term && e.applied >= e.recipient.applied, true
}

func (h history) findVotedFor() *fields.Number {
	var samples []fields.Sample
	for _, c := range h.candidates {
		samples = append(samples, fields.Sample{In: c.raft, Want: int64(c.id) + 1, Situation: "candidate"})
	}
	hasVoter := false
	for _, e := range h.exchanges {
		if e.isLeader || e.reply == nil || e.replyTerm != e.term {
			continue
		}
		// A field that keeps the vote of an earlier term needs a second one, and is left out.
		if grants, isKnown := h.shouldGrant(e); isKnown && grants {
			samples = append(samples, fields.Sample{In: e.recipient.raft, Want: int64(e.from) + 1})
			hasVoter = true
		} else if isKnown {
			samples = append(samples, fields.Sample{In: e.recipient.raft})
		}
	}
	// The server's own ID would fit the candidates alone.
	if !hasVoter {
		return nil
	}
	return fields.Search{Samples: samples, Offsets: []int64{1, 0}, Hint: "vote", Limit: int64(len(everyone))}.Find()
}

func (h history) findCommitIndex(fromSnapshot bool) *fields.Number {
	samples := []fields.Sample{{In: h.fresh}}
	add := func(s view, index int64, situation string) {
		if fromSnapshot {
			index -= h.logIndex(s.snapshot)
		}
		samples = append(samples, fields.Sample{In: s.raft, Want: index, Situation: situation})
	}
	for _, s := range h.settled {
		add(s.view, h.logIndex(s.applied), "settled")
	}
	// These samples tell commitIndex from the end of the log.
	for _, e := range h.exchanges {
		if index, ok := h.committedBefore(e); ok && e.reply != nil && e.applied == e.recipient.applied {
			add(e.recipient, index, "appended")
		}
	}
	// lastApplied fits as well. Without a better name, it is a commitIndex that rises a little later.
	return fields.Search{Samples: samples, Offsets: indexOffsets, Hint: "commit"}.Find()
}

// forPeer returns the fields whose paths have a server's ID, with "*" in its place.
func forPeer(raft fields.Copy, peer int) fields.Copy {
	result := fields.Copy{}
	for path, value := range raft {
		parts := strings.Split(string(path), ".")
		if k := slices.Index(parts, strconv.Itoa(peer)); k >= 0 {
			parts[k] = "*"
			result[fields.Path(strings.Join(parts, "."))] = value
		}
	}
	return result
}

func (h history) findMatchIndex() *fields.Number {
	var samples []fields.Sample
	for _, s := range h.settled {
		for peer, index := range s.matched {
			samples = append(samples, fields.Sample{In: forPeer(s.raft, peer), Want: h.logIndex(index)})
		}
	}
	// These samples tell matchIndex from nextIndex.
	for k, leader := range h.newLeaders {
		samples = append(samples, fields.Sample{In: forPeer(leader.raft, 0), Situation: strconv.Itoa(k)})
	}
	if len(h.newLeaders) < 2 {
		return nil
	}
	return fields.Search{Samples: samples, Offsets: indexOffsets, Hint: "match"}.Find()
}
