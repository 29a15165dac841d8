package layout

import (
	"maps"
	"slices"

	"raftconformance/lab/fields"
)

// findRPCs returns the layout of each kind of request in the run.
func (h history) findRPCs() map[string]*RPC {
	byKey := map[string][]*exchange{}
	for _, e := range h.exchanges {
		key := keyOf(e.method, e.args)
		byKey[key] = append(byKey[key], e)
	}
	rpcs := map[string]*RPC{}
	for key, all := range byKey {
		f := rpcFinder{h, all, &RPC{Numbers: map[string]*fields.Number{}}}
		f.findTerms()
		switch {
		case key != all[0].method:
			f.findInstallSnapshot()
		case all[0].isLeader:
			f.findAppendEntries()
		default:
			f.findRequestVote()
		}
		// Without entries, this is the RPC for snapshots, and the leader had none to send.
		if byKey[key+withSnapshot] == nil || f.rpc.Entries != nil {
			rpcs[key] = f.rpc
		}
	}
	return rpcs
}

// rpcFinder fills in the layout of one kind of request.
type rpcFinder struct {
	history
	all []*exchange
	rpc *RPC
}

// find identifies a field of the request. want returns its value, or false if that is not certain.
func (f rpcFinder) find(name, hint string, offsets []int64, want func(*exchange) (int64, bool)) {
	// An empty request lets the search succeed for a field that had only one value.
	samples := []fields.Sample{{Situation: "empty"}}
	for _, e := range f.all {
		if value, isCertain := want(e); isCertain {
			samples = append(samples, fields.Sample{In: e.args, Want: value})
		}
	}
	taken := slices.Collect(maps.Values(f.rpc.Numbers))
	f.rpc.Numbers[name] = fields.Search{Samples: samples, Offsets: offsets, Hint: hint, Taken: taken}.Find()
}

func (f rpcFinder) findTerms() {
	f.find("term", "term", f.termOffsets(), func(e *exchange) (int64, bool) { return e.term - f.firstTerm, true })
	// Many solutions put their term in the reply before they adopt a higher one, or only if they reject
	// the request. A reply's term matters only in the last case, so that decides.
	var current, outdated []fields.Sample
	for _, e := range f.all {
		if sample := (fields.Sample{In: e.reply, Want: e.replyTerm - f.firstTerm}); e.reply != nil && e.replyTerm > e.term {
			outdated = append(outdated, sample)
		} else if e.reply != nil {
			current = append(current, sample)
		}
	}
	if len(outdated) == 0 {
		outdated = current
	}
	samples := append(outdated, fields.Sample{})
	f.rpc.ReplyTerm = fields.Search{Samples: samples, Offsets: f.termOffsets(), Hint: "term"}.Find()
}

// findSuccess identifies the reply's flag. want returns its value, or false if that is not certain.
func (f rpcFinder) findSuccess(hint string, want func(*exchange) (bool, bool)) {
	var yes, no []fields.Copy
	for _, e := range f.all {
		if e.reply == nil {
			continue
		}
		if succeeds, isCertain := want(e); e.replyTerm > e.term || isCertain && !succeeds {
			no = append(no, e.reply)
		} else if isCertain {
			yes = append(yes, e.reply)
		}
	}
	f.rpc.Success = fields.FindFlag(yes, no, hint, f.rpc.ReplyTerm)
}

func (f rpcFinder) findRequestVote() {
	f.rpc.Kind = RequestVote
	// The run has elections only while each server has applied its whole log.
	f.find("lastLogIndex", "index", indexOffsets, func(e *exchange) (int64, bool) { return f.logIndex(e.applied), true })
	f.find("lastLogTerm", "term", f.termOffsets(), func(e *exchange) (int64, bool) {
		return f.termAt(f.logIndex(e.applied)), true
	})
	f.findSuccess("grant", f.shouldGrant)
}

func (f rpcFinder) findAppendEntries() {
	f.rpc.Kind = AppendEntries
	var requests []fields.Copy
	for _, e := range f.all {
		requests = append(requests, e.args)
	}
	f.rpc.Entries = f.findEntries(requests)
	for _, args := range requests {
		// Only a request that repeats the previous entry can begin with the dummy at index 0.
		if index, _ := f.indexBefore(f.rpc.Entries, args); index == -1 {
			f.rpc.Overlap = 1
		}
	}
	previous := func(e *exchange) (int64, bool) {
		if f.rpc.Entries == nil { // This RPC is a separate heartbeat.
			return f.logIndex(e.applied), e.isSettled && e.reply != nil
		}
		index, hasCommands := f.indexBefore(f.rpc.Entries, e.args)
		return index + int64(f.rpc.Overlap), hasCommands
	}
	f.find("prevLogIndex", "prev", indexOffsets, previous)
	f.find("prevLogTerm", "prev", f.termOffsets(), func(e *exchange) (int64, bool) {
		index, isCertain := previous(e)
		return f.termAt(index), isCertain
	})
	f.find("leaderCommit", "commit", indexOffsets, func(e *exchange) (int64, bool) {
		if e.isSettled {
			return f.logIndex(e.applied), true
		}
		return f.committedBefore(e)
	})
	f.findSuccess("succe", func(e *exchange) (bool, bool) {
		index, isCertain := previous(e)
		if len(f.commands) == 0 {
			return true, true
		}
		// A follower that was cut off has applied all that it has. One that is just a batch of commands
		// behind may have entries that it has not applied, so its reply is uncertain.
		const smallBatch = 2
		applied := f.logIndex(e.recipient.applied)
		return index <= applied, isCertain && (index <= applied || e.applied > e.recipient.applied+smallBatch)
	})
}

func (f rpcFinder) findInstallSnapshot() {
	f.rpc.Kind = InstallSnapshot
	f.find("lastIncludedIndex", "index", indexOffsets, func(e *exchange) (int64, bool) {
		return f.logIndex(SnapshotIn(e.args)), true
	})
	f.find("lastIncludedTerm", "term", f.termOffsets(), func(e *exchange) (int64, bool) {
		return f.termAt(f.logIndex(SnapshotIn(e.args))), true
	})
	// Figure 13 has no such field, but any that is always true in this run may deny the installation.
	f.findSuccess("", func(*exchange) (bool, bool) { return true, true })
}
