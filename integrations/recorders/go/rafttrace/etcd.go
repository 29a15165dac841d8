// This file records a RawNode from etcd's Raft library. See docs/check/libraries.md.
//
// It reads the node's state by reflection, for two reasons. First, the library exposes the results
// of a step only in a Ready, which can combine several steps. Second, no single Go type covers all
// supported versions: messages are values through v3.6 and pointers in later versions.

package rafttrace

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// Cluster describes the membership of a recorded cluster. It must be identical on all servers.
type Cluster struct {
	InitialVoters []uint64 // IDs of the voters in the initial configuration
	Joining       []uint64 // IDs of all servers that are added later
	Joint         bool     // true for joint consensus, false for single-server changes
}

// RawNode contains the methods of *raft.RawNode that the recorder calls.
type RawNode[M any] interface {
	Step(message M) error
	ReadIndex(context []byte)
}

// Node records a RawNode whose messages have type M. Like RawNode, it is not safe for concurrent
// use.
type Node[M any] struct {
	node        RawNode[M]
	*etcdServer // nil if recording is disabled
}

// Etcd starts recording node, which must be a *raft.RawNode. Call Etcd each time the server starts,
// after Bootstrap (if used) and before any other method of the node.
//
// If RAFT_TRACE is not set, the returned Node forwards calls without recording them.
func Etcd[M any](node RawNode[M], cluster Cluster) *Node[M] {
	n := &Node[M]{node: node}
	if On() {
		n.etcdServer = startEtcd(view{reflect.ValueOf(node)}.at("raft"), cluster)
	}
	return n
}

// Step passes a message to the node's Step method, records the resulting step, and returns the
// node's error. Call it instead of RawNode.Step.
func (n *Node[M]) Step(message M) error {
	if n.etcdServer == nil {
		return n.node.Step(message)
	}
	var err error
	received := view{reflect.ValueOf(&message).Elem()}
	sent := n.sentBy(func() { err = n.node.Step(message) })
	if err == nil {
		n.recordStep(etcdMessage(received), sent)
	}
	return err
}

// ReadIndex calls the node's ReadIndex method and records the resulting step. Call it instead of
// RawNode.ReadIndex. A read that the node forwards or postpones is not recorded.
func (n *Node[M]) ReadIndex(context []byte) {
	if n.etcdServer == nil {
		n.node.ReadIndex(context)
		return
	}
	confirmed := n.raft.at("readStates").Len()
	sent := n.sentBy(func() { n.node.ReadIndex(context) })
	if n.recorded.role == "Leader" && (len(sent) > 0 || n.raft.at("readStates").Len() > confirmed) {
		n.read = etcdRead{round: n.read.round + 1, index: n.recorded.commit, context: context}
	}
	n.recordStep(nil, sent)
}

// Act runs call and records the resulting step. Wrap every other call that changes the
// node, such as Tick, Campaign, Propose, ApplyConfChange, and Advance.
func (n *Node[M]) Act(call func()) {
	if n.etcdServer == nil {
		call()
	} else {
		n.recordStep(nil, n.sentBy(call))
	}
}

// Flush writes the buffered steps to the trace file. Call it after persisting a Ready and before
// sending the Ready's messages.
func (n *Node[M]) Flush() {
	if n.etcdServer != nil {
		n.recordSnapshot(n.firstIndex() - 1)
		n.trace.Flush()
	}
}

// Trace lines.

type etcdServer struct {
	trace         *Recorder
	raft, log     view
	storage       etcdStorage
	recorded      etcdState         // the state in the most recent trace line
	restartCommit uint64            // commitIndex at the time of the restart
	terms         map[uint64]uint64 // index -> term, for heartbeats that refer to compacted entries
	read          etcdRead
}

// etcdRead is a leader's latest read. The trace has one read round for each read.
type etcdRead struct {
	round, index uint64 // index is 0 once the read can be served
	context      []byte
	confirmed    bool
	// True if the configuration changed between confirming and serving the read. The specification
	// would confirm it again, so the trace omits readIndex until the next read.
	outlived bool
}

type etcdStorage interface {
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	Term(index uint64) (uint64, error)
}

type etcdState struct {
	role                        string
	term, vote, commit, applied uint64
	last, lastTerm, transferee  uint64
	snapshotIndex               uint64 // last index included in a snapshot
	appliedBeforeRestart        uint64
	readRound, readIndex        uint64
	members                     members
	next, match                 Object
	// A restarted server may be reapplying its log, and a joining server starts with an empty
	// configuration. In both cases, the trace omits the configuration until the server catches up.
	replaying, joining bool
}

func startEtcd(raft view, cluster Cluster) *etcdServer {
	s := &etcdServer{raft: raft, log: raft.at("raftLog"), terms: map[uint64]uint64{}}
	s.storage = s.log.at("storage").Interface().(etcdStorage)
	me := etcdName(raft.at("id").number())
	s.recorded = etcdState{members: membersOf(s.tracker())}
	s.recorded.joining = len(s.recorded.members.voters) == 0
	s.recorded = s.observe()
	s.rememberTerms(s.firstIndex() - 1)
	options := []string{"LeaderNoOp", "ConfigurationAppliedLate", "ProgressReset", "LeadershipTransfer", "Compaction", "ReadIndex"}
	for option, isOn := range map[string]bool{
		"PreVote": raft.at("preVote").flag(), "CheckQuorum": raft.at("checkQuorum").flag(),
		"JointConsensus": cluster.Joint, "SingleServerChanges": !cluster.Joint,
	} {
		if isOn {
			options = append(options, option)
		}
	}
	slices.Sort(options)
	header := Object{
		"implementation": Object{"name": "etcd raft"}, "options": options,
		"initialVoters": etcdNames(cluster.InitialVoters),
		"complete":      []string{"steps", "received"}, "membership": "on-apply", "logMayLoseTail": true,
	}
	if s.recorded.last > 0 {
		// Bootstrap appends configuration entries that only repeat initialVoters, so record just
		// their terms.
		log := []Object{}
		for index := s.recorded.snapshotIndex + 1; index <= s.recorded.last; index++ {
			log = append(log, Object{"term": s.termAt(index)})
		}
		header["initial"] = Object{me: with(Object{"log": log}, s.state(s.recorded))}
	}
	s.trace = Open(me, etcdNames(slices.Concat(cluster.InitialVoters, cluster.Joining)), header)
	if s.trace.Restarted() {
		s.recordRestart(me)
	}
	return s
}

// recordRestart records the state that the server has recovered. A kill may have lost the lines of
// its last steps, so the line includes every entry that those steps could have written.
func (s *etcdServer) recordRestart(me string) {
	type progress struct {
		CommitIndex, LastApplied uint64
		Snapshot                 struct{ LastIncludedIndex uint64 }
	}
	var line struct {
		State   progress
		Initial map[string]progress // set if the last line is the header
	}
	must(json.Unmarshal(s.trace.lastLine, &line))
	before, isHeader := line.Initial[me]
	if !isHeader {
		before = line.State
	}
	s.restartCommit = s.recorded.commit
	// A snapshot that the server has sent counts as taken, even if the log is not compacted that far.
	s.recorded.snapshotIndex = max(s.recorded.snapshotIndex, before.Snapshot.LastIncludedIndex)
	s.recorded.appliedBeforeRestart = min(before.LastApplied, s.recorded.commit)
	s.recorded = s.observe()
	state := s.state(s.recorded)
	state["logTail"] = s.recoveredTail(max(min(before.CommitIndex, s.recorded.last), s.recorded.snapshotIndex) + 1)
	s.trace.Record(Object{"action": "Restart", "state": state, "sent": []Object{}})
	s.trace.Flush()
}

// recoveredTail returns the log from an index on. It includes the configuration that results from
// each change that the server could have appended itself, because no other line may show it.
func (s *etcdServer) recoveredTail(from uint64) Object {
	entries, current := []Object{}, s.recorded.members
	for index := min(from, s.recorded.applied+1); index <= s.recorded.last; index++ {
		entry := s.entryAt(index)
		encoded := etcdEntries([]view{entry})[0]
		if isConfChange(entry) && index > s.recorded.applied {
			isMember := slices.Contains(current.all(), s.raft.at("id").number())
			if current = current.apply(entry); isMember {
				encoded["configuration"] = current.encode()
			}
		}
		if index >= from {
			entries = append(entries, encoded)
		}
	}
	return Object{"from": from, "entries": entries}
}

// sentBy runs call and returns the messages that the call queued for the next Ready.
func (s *etcdServer) sentBy(call func()) (sent []view) {
	s.recordSnapshot(s.firstIndex() - 1)
	queues := []view{s.raft.at("msgs")}
	if s.raft.has("msgsAfterAppend") {
		queues = append(queues, s.raft.at("msgsAfterAppend"))
	}
	var before [2]int
	for k, queue := range queues {
		before[k] = queue.Len()
	}
	call()
	for k, queue := range queues {
		sent = append(sent, queue.from(before[k])...)
	}
	return sent
}

// recordSnapshot records a TakeSnapshot step if index is beyond the last recorded snapshot. The
// recorder can detect a snapshot only when the log is compacted or the snapshot is sent.
func (s *etcdServer) recordSnapshot(index uint64) {
	if index > s.recorded.snapshotIndex {
		s.recorded.snapshotIndex = index
		state := with(s.recorded.basics(), Object{"snapshot": Object{"lastIncludedIndex": index}})
		s.trace.Record(Object{"action": "TakeSnapshot", "state": state, "sent": []Object{}})
	}
}

// recordStep records the message received (or nil), the messages sent, and the resulting state. It
// records nothing for a request or a call without effect, because an ignored request is equivalent to
// a lost one.
func (s *etcdServer) recordStep(received Object, messages []view) {
	sent := []Object{}
	for _, m := range messages {
		if encoded := s.encodeOutgoing(m, received); encoded != nil {
			sent = append(sent, encoded)
		}
	}
	prev, now := s.recorded, s.observe()
	isResponse := strings.HasSuffix(fmt.Sprint(received["type"]), "Response")
	if len(sent) == 0 && !isResponse && reflect.DeepEqual(prev, now) {
		return
	}
	s.recorded = now
	state := s.state(now)
	line := Object{"state": state, "sent": sent}
	if rejected := s.rejectedChanges(prev, now); len(rejected) > 0 {
		line["rejectedChanges"] = rejected
	}
	from, appended := s.newEntries(prev)
	s.rememberTerms(from)
	entries := etcdEntries(appended)
	if len(appended) > 0 {
		state["logTail"] = Object{"from": from, "entries": entries}
	}
	if received != nil {
		line["action"], line["message"] = fmt.Sprint("Handle", received["type"]), received
	} else if len(appended) > 0 && isConfChange(appended[0]) {
		next := now.members.apply(appended[0])
		entries[0]["configuration"] = next.encode()
	} else if action := inferAction(prev, now, sent); action != "" {
		line["action"] = action
	}
	s.trace.Record(line)
}

// inferAction returns the action that explains a step in which no message was received. It returns
// "" if the checker can infer the action itself, such as advancing commitIndex.
func inferAction(prev, now etcdState, sent []Object) string {
	sentPreVote := len(sent) > 0 && sent[0]["type"] == "PreVoteRequest"
	switch {
	case sentPreVote || now.role == "PreCandidate" && prev.role != now.role:
		return "BecomePreCandidate"
	case now.term > prev.term && prev.role == "PreCandidate":
		return "BecomeCandidate"
	case now.term > prev.term:
		return "Timeout"
	case now.role == "Leader" && prev.role != now.role:
		return "BecomeLeader"
	case !reflect.DeepEqual(prev.members, now.members) && !prev.joining && now.applied > prev.lastApplied() && now.applied >= now.snapshotIndex:
		return "ApplyEntry"
	case prev.role == "Leader" && prev.role != now.role:
		return "QuorumContactLapsed"
	case now.transferee != prev.transferee && now.transferee != 0:
		return "TransferLeadership"
	case now.transferee != prev.transferee:
		return "AbortTransfer"
	case now.readRound > prev.readRound:
		return "BeginReadRound"
	case now.last > prev.last:
		return "ClientRequest"
	case len(sent) > 0:
		return strings.TrimSuffix(sent[0]["type"].(string), "Request")
	}
	return ""
}

// Server state.

func (s *etcdServer) observe() etcdState {
	raft, prev := s.raft, s.recorded
	now := etcdState{
		role: strings.TrimPrefix(raft.at("state").name(), "State"),
		term: raft.at("Term").number(), vote: raft.at("Vote").number(),
		commit: s.log.at("committed").number(), applied: max(prev.applied, s.log.at("applied").number()),
		last: s.lastIndex(), snapshotIndex: max(prev.snapshotIndex, s.firstIndex()-1),
		transferee: raft.at("leadTransferee").number(), members: membersOf(s.tracker()),
		appliedBeforeRestart: prev.appliedBeforeRestart,
	}
	now.lastTerm = s.termAt(now.last)
	// ApplyConfChange changes the configuration immediately, but the library does not update its
	// applied index until Advance.
	if now.snapshotIndex == prev.snapshotIndex && !reflect.DeepEqual(prev.members, now.members) {
		now.applied = s.appliedConfChange(now, prev.members)
	}
	now.replaying = now.applied < s.restartCommit
	now.joining = prev.joining && !slices.Contains(now.members.all(), raft.at("id").number())
	s.observeRead(now)
	now.readRound, now.readIndex = s.read.round, s.read.index
	if now.role == "Leader" {
		now.next, now.match = Object{}, Object{}
		for peers := s.tracker().at("Progress").MapRange(); peers.Next(); {
			if id, progress := peers.Key().Uint(), (view{peers.Value()}); id != raft.at("id").number() {
				now.next[etcdName(id)], now.match[etcdName(id)] = progress.at("Next").number(), progress.at("Match").number()
			}
		}
	}
	return now
}

// observeRead updates the latest read. The application may serve it once the library has confirmed
// it and the server has applied the entries through its index.
func (s *etcdServer) observeRead(now etcdState) {
	if now.role != "Leader" {
		s.read = etcdRead{}
		return
	}
	for _, state := range s.raft.at("readStates").from(0) {
		if s.read.index > 0 && bytes.Equal(state.at("RequestCtx").Bytes(), s.read.context) {
			s.read.index, s.read.confirmed = state.at("Index").number(), true
		}
	}
	if s.read.confirmed && s.read.index > 0 && !reflect.DeepEqual(s.recorded.members, now.members) {
		s.read.outlived = true
	}
	if s.read.confirmed && now.applied >= s.read.index {
		s.read.index = 0
	}
}

// basics returns the variables that every trace line contains.
func (now etcdState) basics() Object {
	return Object{
		"currentTerm": now.term, "votedFor": etcdNameOrNil(now.vote), "role": now.role, "commitIndex": now.commit,
		"lastLogIndex": now.last, "lastLogTerm": now.lastTerm, "lastApplied": now.lastApplied(),
	}
}

// lastApplied returns the highest index that the server has ever applied. The specification keeps
// that index across a restart, so applying an entry again is not a step.
func (now etcdState) lastApplied() uint64 {
	return max(now.applied, now.snapshotIndex, now.appliedBeforeRestart)
}

func (s *etcdServer) state(now etcdState) Object {
	state := now.basics()
	state["snapshot"] = Object{"lastIncludedIndex": now.snapshotIndex, "lastIncludedTerm": s.termAt(now.snapshotIndex)}
	if now.applied >= now.snapshotIndex && !now.replaying && !now.joining {
		state["configuration"] = now.members.encode()
	}
	if now.role == "Leader" {
		with(state, Object{
			"nextIndex": now.next, "matchIndex": now.match, "transferTarget": etcdNameOrNil(now.transferee),
			"readRound": now.readRound, "readIndex": now.readIndex,
		})
		if s.read.outlived {
			delete(state, "readIndex")
		}
	}
	return state
}

func (s *etcdServer) tracker() view {
	if s.raft.has("trk") {
		return s.raft.at("trk")
	}
	return s.raft.at("prs")
}

// Log access. The log consists of the entries in Storage, followed by the unstable snapshot and
// entries, which have not been persisted yet.

func (s *etcdServer) unstable() (snapshot, entries view, first uint64) {
	u := s.log.at("unstable")
	return u.at("snapshot").at("Metadata"), u.at("entries"), u.at("offset").number()
}

func (s *etcdServer) firstIndex() uint64 {
	snapshot, _, _ := s.unstable()
	first, err := s.storage.FirstIndex()
	must(err)
	return max(first, snapshot.at("Index").number()+1)
}

func (s *etcdServer) lastIndex() uint64 {
	_, entries, first := s.unstable()
	return first + uint64(entries.Len()) - 1
}

// termAt returns the term of the entry at index, or 0 if the log has no such entry.
func (s *etcdServer) termAt(index uint64) uint64 {
	switch snapshot, entries, first := s.unstable(); {
	case index > s.lastIndex():
		return 0
	case index >= first:
		return view{entries.Index(int(index - first))}.at("Term").number()
	case index == snapshot.at("Index").number():
		return snapshot.at("Term").number()
	}
	term, _ := s.storage.Term(index)
	return term
}

// newEntries returns the entries that may have been appended since the state prev, along with the
// index of the first such entry.
func (s *etcdServer) newEntries(prev etcdState) (uint64, []view) {
	_, entries, first := s.unstable()
	from := max(first, s.recorded.snapshotIndex+1)
	if s.termAt(prev.last) == prev.lastTerm {
		from = max(from, prev.last+1)
	}
	return from, entries.from(int(from - first))
}

// confChanges returns the entries in Storage, after one index and up to another, that would change
// current. Adding a voter again does not.
func (s *etcdServer) confChanges(after, upTo uint64, current members) (entries []view) {
	last, err := s.storage.LastIndex()
	must(err)
	for index := max(after+1, s.firstIndex()); index <= min(upTo, last); index++ {
		if entry := s.entryAt(index); isConfChange(entry) && !current.apply(entry).equals(current) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// appliedConfChange returns the index of the entry that has changed the configuration from before to
// now.members, or now.applied if no entry can have. The application may have rejected earlier entries.
func (s *etcdServer) appliedConfChange(now etcdState, before members) uint64 {
	entries := s.confChanges(now.applied, now.commit, before)
	if len(entries) == 0 {
		return now.applied
	}
	fits := func(entry view) bool { return before.apply(entry).equals(now.members) }
	k := slices.IndexFunc(entries, fits)
	if k < 0 {
		k = max(0, slices.IndexFunc(entries, func(entry view) bool { return before.appliesPartly(entry, now.members) }))
	}
	// If the same change follows, the application may have rejected the first one and accepted its
	// retry. The configuration after the retry is the same either way.
	for k+1 < len(entries) && fits(entries[k]) && fits(entries[k+1]) && !s.changesBetween(entries[k], entries[k+1], now.members) {
		k++
	}
	return entries[k].at("Index").number()
}

func (s *etcdServer) changesBetween(first, second view, current members) bool {
	return len(s.confChanges(first.at("Index").number(), second.at("Index").number()-1, current)) > 0
}

// rejectedChanges returns the membership changes that a step has applied without their full effect. An
// application rejects a change by not calling ApplyConfChange, or by setting NodeId to zero.
func (s *etcdServer) rejectedChanges(prev, now etcdState) (rejected []Object) {
	if now.snapshotIndex > prev.snapshotIndex {
		return nil
	}
	// After a restart, an application may skip the entries that it has already applied.
	for _, entry := range s.confChanges(prev.lastApplied(), now.applied, prev.members) {
		index := entry.at("Index").number()
		change := Object{"index": index, "term": entry.at("Term").number()}
		switch {
		case prev.members.apply(entry).equals(now.members):
			return rejected
		case index < now.applied || prev.members.equals(now.members):
			rejected = append(rejected, change)
		case prev.members.appliesPartly(entry, now.members):
			rejected = append(rejected, with(change, Object{"partly": true}))
		}
	}
	return rejected
}

// entryAt returns the entry at index, which must be in the log.
func (s *etcdServer) entryAt(index uint64) view {
	if _, entries, first := s.unstable(); index >= first {
		return view{entries.Index(int(index - first))}
	}
	read := reflect.ValueOf(s.storage).MethodByName("Entries")
	result := read.Call([]reflect.Value{reflect.ValueOf(index), reflect.ValueOf(index + 1), reflect.ValueOf(uint64(0))})
	err, _ := result[1].Interface().(error)
	must(err)
	return view{result[0].Index(0)}
}

func (s *etcdServer) rememberTerms(from uint64) {
	s.terms[s.recorded.snapshotIndex] = s.termAt(s.recorded.snapshotIndex)
	for index := from; index <= s.recorded.last; index++ {
		s.terms[index] = s.termAt(index)
	}
}

func isConfChange(entry view) bool { return entry.at("Type").name() != "EntryNormal" }

// etcdEntries converts entries to the trace format. A configuration change is recorded with only
// its term, because the entry does not contain the resulting configuration. recordStep adds that
// configuration when the leader appends the entry.
func etcdEntries(entries []view) []Object {
	all := make([]Object, len(entries))
	for k, entry := range entries {
		all[k] = Object{"term": entry.at("Term").number()}
		if data := entry.at("Data").Bytes(); isConfChange(entry) {
			continue
		} else if len(data) == 0 {
			all[k]["value"] = nil
		} else {
			all[k]["value"] = Command(data)
		}
	}
	return all
}

// Messages.

// staleTermMarker marks a MsgAppResp that rejects a request from an earlier term. It travels in the
// Context field, which the library ignores in that message type.
const staleTermMarker = "to an earlier term"

// encodeOutgoing converts an outgoing message to the trace format, or returns nil if the trace
// omits the message. request is the message that the server was handling, if any.
//
// encodeOutgoing also modifies m. It stores information for the recipient's recorder in fields that
// the library does not use for the message's type.
func (s *etcdServer) encodeOutgoing(m view, request Object) Object {
	to, term := m.at("To").number(), m.at("Term").number()
	if to == s.raft.at("id").number() {
		return nil
	}
	switch m.at("Type").name() {
	case "MsgHeartbeat":
		// A heartbeat carries min(matchIndex, commitIndex). It therefore has the same effect on the
		// follower as an empty AppendEntries request with prevLogIndex = matchIndex.
		match := view{s.tracker().at("Progress").MapIndex(reflect.ValueOf(to))}.at("Match").number()
		m.at("Index").set(match)
		m.at("LogTerm").set(s.terms[match])
		m.at("RejectHint").set(s.read.round)
	case "MsgHeartbeatResp":
		m.at("RejectHint").set(request["readRound"].(uint64))
	case "MsgAppResp":
		if request["term"] != term {
			m.at("Context").SetBytes([]byte(staleTermMarker))
		}
	case "MsgSnap":
		s.recordSnapshot(m.at("Snapshot").at("Metadata").at("Index").number())
	}
	return etcdMessage(m)
}

// etcdMessage converts a message to the trace format. It returns nil if the paper has no equivalent
// message.
func etcdMessage(m view) Object {
	index, logTerm := m.at("Index").number(), m.at("LogTerm").number()
	accepted, context := !m.at("Reject").flag(), string(m.at("Context").Bytes())
	switch m.at("Type").name() {
	case "MsgVote":
		return withEnvelope(m, "RequestVoteRequest", Object{
			"lastLogIndex": index, "lastLogTerm": logTerm, "leadershipTransfer": context == "CampaignTransfer",
		})
	case "MsgPreVote":
		return withEnvelope(m, "PreVoteRequest", Object{"lastLogIndex": index, "lastLogTerm": logTerm})
	case "MsgVoteResp":
		return withEnvelope(m, "RequestVoteResponse", Object{"voteGranted": accepted})
	case "MsgPreVoteResp":
		return withEnvelope(m, "PreVoteResponse", Object{"voteGranted": accepted})
	case "MsgApp":
		return withEnvelope(m, "AppendEntriesRequest", Object{
			"prevLogIndex": index, "prevLogTerm": logTerm, "entries": etcdEntries(m.at("Entries").from(0)),
			"leaderCommit": m.at("Commit").number(), "readRound": 0,
		})
	case "MsgHeartbeat":
		return withEnvelope(m, "AppendEntriesRequest", Object{
			"prevLogIndex": index, "prevLogTerm": logTerm, "entries": []Object{},
			"leaderCommit": m.at("Commit").number(), "readRound": m.at("RejectHint").number(),
		})
	case "MsgHeartbeatResp":
		// A heartbeat response acknowledges no entries.
		return withEnvelope(m, "AppendEntriesResponse", Object{
			"success": true, "matchIndex": 0, "conflictTerm": 0, "conflictIndex": 0, "readRound": m.at("RejectHint").number(),
		})
	case "MsgAppResp":
		if !accepted || context == staleTermMarker {
			accepted, index = false, 0
		}
		return withEnvelope(m, "AppendEntriesResponse", Object{
			"success": accepted, "matchIndex": index, "conflictTerm": 0, "conflictIndex": 0, "readRound": 0,
		})
	case "MsgSnap":
		last := m.at("Snapshot").at("Metadata")
		return withEnvelope(m, "InstallSnapshotRequest", Object{
			"lastIncludedIndex": last.at("Index").number(), "lastIncludedTerm": last.at("Term").number(), "offset": 0, "done": true,
		})
	case "MsgTimeoutNow":
		return withEnvelope(m, "TimeoutNowRequest", Object{})
	}
	return nil
}

func withEnvelope(m view, kind string, fields Object) Object {
	return with(fields, Object{
		"type": kind, "term": m.at("Term").number(),
		"source": etcdName(m.at("From").number()), "dest": etcdName(m.at("To").number()),
	})
}

func etcdName(id uint64) string { return fmt.Sprint("s", id) }

func etcdNameOrNil(id uint64) any {
	if id == 0 {
		return nil
	}
	return etcdName(id)
}

func etcdNames(ids []uint64) []string {
	all := make([]string, len(ids))
	for k, id := range ids {
		all[k] = etcdName(id)
	}
	slices.Sort(all)
	return all
}

// Cluster membership.

// members is a cluster configuration. It is a joint configuration if newVoters is not empty (§6).
type members struct{ voters, newVoters, learners []uint64 }

func membersOf(tracker view) members {
	config := tracker.at("Config")
	incoming, outgoing := view{config.at("Voters").Index(0)}.keys(), view{config.at("Voters").Index(1)}.keys()
	if len(outgoing) == 0 {
		return members{incoming, nil, config.at("Learners").keys()}
	}
	return members{outgoing, incoming, config.at("Learners").keys()}
}

func (c members) all() []uint64 { return slices.Concat(c.voters, c.newVoters, c.learners) }

func (c members) encode() Object {
	return Object{"voters": etcdNames(c.voters), "newVoters": etcdNames(c.newVoters), "learners": etcdNames(c.learners)}
}

func (c members) equals(other members) bool { return reflect.DeepEqual(c.encode(), other.encode()) }

// roleOf reports whether a server is a voter, once any joint configuration has ended, or a learner.
func (c members) roleOf(id uint64) [2]bool {
	voters := c.voters
	if len(c.newVoters) > 0 {
		voters = c.newVoters
	}
	return [2]bool{slices.Contains(voters, id), slices.Contains(c.learners, id)}
}

// appliesPartly reports whether result differs from the result of applying entry to c only in that
// some servers have kept their roles.
func (c members) appliesPartly(entry view, result members) bool {
	full := c.apply(entry)
	hasOtherRole := func(id uint64) bool { return result.roleOf(id) != c.roleOf(id) && result.roleOf(id) != full.roleOf(id) }
	return len(full.newVoters) > 0 && len(result.newVoters) > 0 && !slices.ContainsFunc(slices.Concat(full.all(), result.all()), hasOtherRole)
}

// apply returns the configuration that results from applying a ConfChange or ConfChangeV2 entry to
// c. The enum values and field numbers come from raft.proto.
func (c members) apply(entry view) members {
	const addVoter, update, addLearner = 0, 2, 3
	numbers, parts := decode(entry.at("Data").Bytes())
	if len(c.newVoters) > 0 {
		// Only an empty change leaves a joint configuration.
		if entry.at("Type").name() == "EntryConfChange" || len(parts[2]) > 0 {
			return c
		}
		return members{c.newVoters, nil, c.learners}
	}
	next := c
	change := func(kind, id uint64) {
		if kind != update && id != 0 {
			next.voters, next.learners = withMember(next.voters, id, kind == addVoter), withMember(next.learners, id, kind == addLearner)
		}
	}
	if entry.at("Type").name() == "EntryConfChange" {
		change(numbers[2], numbers[3])
		return next
	}
	for _, part := range parts[2] {
		single, _ := decode(part)
		change(single[1], single[2])
	}
	if isJoint := numbers[1] != 0 || len(parts[2]) > 1; isJoint {
		next.voters, next.newVoters = c.voters, next.voters
	}
	return next
}

// withMember returns a copy of ids that contains id if and only if has is true.
func withMember(ids []uint64, id uint64, has bool) []uint64 {
	others := slices.DeleteFunc(slices.Clone(ids), func(each uint64) bool { return each == id })
	if has {
		return append(others, id)
	}
	return others
}

// decode parses a protocol buffer message that has only varint and length-delimited fields. It
// returns the two kinds of fields separately, each keyed by field number.
func decode(data []byte) (numbers map[uint64]uint64, parts map[uint64][][]byte) {
	numbers, parts = map[uint64]uint64{}, map[uint64][][]byte{}
	next := func() uint64 {
		value, length := binary.Uvarint(data)
		data = data[length:]
		return value
	}
	for len(data) > 0 {
		if tag, value := next(), next(); tag&7 == 0 {
			numbers[tag>>3] = value
		} else {
			parts[tag>>3], data = append(parts[tag>>3], data[:value]), data[value:]
		}
	}
	return numbers, parts
}

// Reflection helpers.

// view provides access to one of the library's values, or to a pointer to such a value. A nil
// pointer reads as the zero value.
type view struct{ reflect.Value }

// fieldsOfType caches each struct type's field indexes by name, because FieldByName is slow.
var fieldsOfType sync.Map

func (v view) field(name string) (index []int, found bool) {
	structType := v.Type()
	if structType.Kind() == reflect.Pointer {
		structType = structType.Elem()
	}
	fields, known := fieldsOfType.Load(structType)
	if !known {
		byName := map[string][]int{}
		for _, field := range reflect.VisibleFields(structType) {
			byName[field.Name] = field.Index
		}
		fields, _ = fieldsOfType.LoadOrStore(structType, byName)
	}
	index, found = fields.(map[string][]int)[name]
	return index, found
}

func (v view) has(name string) bool {
	_, found := v.field(name)
	return found
}

// at returns the named field, even if it is unexported. It exits the program if there is no such
// field.
func (v view) at(name string) view {
	index, found := v.field(name)
	if !found {
		must(fmt.Errorf("%v has no field %s; expected a *raft.RawNode from v3.5 through v3.7", v.Type(), name))
	}
	field := v.value().FieldByIndex(index)
	return view{reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()}
}

func (v view) value() reflect.Value {
	if v.Kind() == reflect.Pointer && v.IsNil() {
		return reflect.New(v.Type().Elem()).Elem()
	}
	return reflect.Indirect(v.Value)
}

func (v view) number() uint64 { return v.value().Uint() }
func (v view) flag() bool     { return v.value().Bool() }
func (v view) name() string   { return v.value().Interface().(fmt.Stringer).String() }

func (v view) set(number uint64) {
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.ValueOf(&number))
	} else {
		v.SetUint(number)
	}
}

func (v view) from(first int) (elements []view) {
	for k := first; k < v.Len(); k++ {
		elements = append(elements, view{v.Index(k)})
	}
	return elements
}

func (v view) keys() (ids []uint64) {
	for _, key := range v.MapKeys() {
		ids = append(ids, key.Uint())
	}
	slices.Sort(ids)
	return ids
}
