// Records a RawNode of etcd's Raft: docs/RecorderEtcd.md.
//
// The node is read by reflection. The library shows the outcome of a step only in a Ready, which mixes several steps;
// and no type covers its versions, whose messages were values up to 3.6 and are pointers since.

package rafttrace

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// What the library does otherwise than the paper, and is safe: docs/Differences.md has each.
var etcdDiffers = []string{
	"AppendEntries.nextIndex",
	"AppendEntries.prevLogIndex",
	"AppendEntriesResponse.matchIndex",
	"BecomeCandidate.servers",
	"InstallSnapshotResponse.lastIncludedIndex",
	"PreVoteResponse.voteGranted",
	"TakeSnapshot.snapshot",
}

// Cluster is the same on all servers of a run.
type Cluster struct {
	Founders []uint64 // the first voters
	Joining  []uint64 // all that are added later
	Joint    bool     // whether voters change by joint consensus, and not one at a time
}

// Node records a RawNode whose messages are of type M. Like that, it is for one goroutine at a time.
type Node[M any] struct {
	step        func(M) error
	*etcdServer // nil if nothing is recorded
}

// Etcd begins to record a *raft.RawNode, which has done nothing yet but Bootstrap.
func Etcd[M any](node interface{ Step(M) error }, cluster Cluster) *Node[M] {
	n := &Node[M]{step: node.Step}
	if On() {
		raw := view{reflect.ValueOf(node)}
		if raw.has("asyncStorageWrites") && raw.at("asyncStorageWrites").flag() {
			must(errors.New("a node with AsyncStorageWrites cannot be recorded; turn that off in this test"))
		}
		n.etcdServer = startEtcd(raw.at("raft"), cluster)
	}
	return n
}

// Step takes the place of the node's own.
func (n *Node[M]) Step(message M) error {
	if n.etcdServer == nil {
		return n.step(message)
	}
	var err error
	received := view{reflect.ValueOf(&message).Elem()}
	sent := n.sentBy(func() { err = n.step(message) })
	if err == nil {
		n.tell(etcdMessage(received), sent)
	}
	return err
}

// Act goes around each other call that changes the node: Tick, Campaign, Propose, ApplyConfChange, Advance and so on.
func (n *Node[M]) Act(call func()) {
	if n.etcdServer == nil {
		call()
	} else {
		n.tell(nil, n.sentBy(call))
	}
}

// Flush writes the steps so far. Call it when a Ready is on disk, before its messages leave.
func (n *Node[M]) Flush() {
	if n.etcdServer != nil {
		n.cover(n.firstIndex() - 1)
		n.trace.Flush()
	}
}

// ---- Lines

type etcdServer struct {
	trace     *Recorder
	raft, log view
	storage   etcdStorage
	told      etcdState         // by the last line
	restored  uint64            // commitIndex at the restart
	terms     map[uint64]uint64 // by index: a heartbeat may follow an entry that is cut off by now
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
	covered                     uint64 // by a snapshot
	members                     members
	next, match                 Object
	// After a restart a server may apply its log anew, and one that joins begins without any voters. Its configuration is
	// not told until it has caught up.
	replays, joins bool
}

func startEtcd(raft view, cluster Cluster) *etcdServer {
	s := &etcdServer{raft: raft, log: raft.at("raftLog"), terms: map[uint64]uint64{}}
	s.storage = s.log.at("storage").Interface().(etcdStorage)
	me := etcdName(raft.at("id").number())
	s.told = etcdState{members: membersOf(s.tracker()), covered: coveredBefore(me)}
	s.told.joins = len(s.told.members.voters) == 0
	s.told = s.observe()
	s.rememberTerms(s.firstIndex() - 1)
	options := []string{"LeaderNoOp", "ConfigurationAppliedLate", "LeadershipTransfer", "Compaction"}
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
		"implementation": Object{"name": "etcd raft"}, "options": options, "accept": etcdDiffers,
		"initialVoters": etcdNames(cluster.Founders),
	}
	if s.told.last > 0 {
		// The entries of Bootstrap say no more than initialVoters does.
		log := []Object{}
		for index := s.told.covered + 1; index <= s.told.last; index++ {
			log = append(log, Object{"term": s.termAt(index)})
		}
		header["initial"] = Object{me: with(Object{"log": log}, s.state(s.told))}
	}
	s.trace = Open(me, etcdNames(slices.Concat(cluster.Founders, cluster.Joining)), header)
	if s.trace.Restarted() {
		s.restored = s.told.commit
		s.told = s.observe()
		s.trace.Record(Object{"action": "Restart", "state": s.state(s.told), "sent": []Object{}})
		s.trace.Flush()
	}
	return s
}

// How far the last snapshot in a server's file goes, which may be further than its log is cut.
func coveredBefore(server string) (index uint64) {
	const field = `"snapshot":{"lastIncludedIndex":`
	before, _ := os.ReadFile(pathOf(server)) // there is none at the first start
	if at := bytes.LastIndex(before, []byte(field)); at >= 0 {
		_, _ = fmt.Sscanf(string(before[at:]), field+"%d", &index)
	}
	return index
}

// The messages that a call adds to those which wait for the next Ready.
func (s *etcdServer) sentBy(call func()) (sent []view) {
	s.cover(s.firstIndex() - 1)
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

// Tells of a snapshot, which shows only when the log is cut or when it is sent.
func (s *etcdServer) cover(index uint64) {
	if index > s.told.covered {
		s.told.covered = index
		state := Object{"snapshot": Object{"lastIncludedIndex": index}}
		s.trace.Record(Object{"action": "TakeSnapshot", "state": state, "sent": []Object{}})
	}
}

// Adds a line, unless nothing has happened that the paper knows of: a message that is ignored is as good as lost.
func (s *etcdServer) tell(received Object, messages []view) {
	sent := []Object{}
	for _, m := range messages {
		if said := s.sending(m, received); said != nil {
			sent = append(sent, said)
		}
	}
	was, now := s.told, s.observe()
	// Who has the last entry of a snapshot only commits up to there. By the paper it takes the snapshot, too.
	if received["type"] == "InstallSnapshotRequest" && now.commit > was.commit {
		now.covered = now.commit
	}
	if len(sent) == 0 && received["voteGranted"] != true && reflect.DeepEqual(was, now) {
		return
	}
	s.told = now
	state := s.state(now)
	line := Object{"state": state, "sent": sent}
	from, added := s.added(was)
	s.rememberTerms(from)
	entries := etcdEntries(added)
	if len(added) > 0 {
		state["logTail"] = Object{"from": from, "entries": entries}
	}
	if received != nil {
		line["action"], line["message"] = fmt.Sprint("Handle", received["type"]), received
	} else if len(added) > 0 && isChange(added[0]) {
		next := now.members.after(added[0])
		entries[0]["configuration"] = next.inWords()
	} else if action := actionBetween(was, now, sent); action != "" {
		line["action"] = action
	}
	s.trace.Record(line)
}

// What a server has done that no message asked for; nothing if it follows by itself.
func actionBetween(was, now etcdState, sent []Object) string {
	asks := len(sent) > 0 && sent[0]["type"] == "PreVoteRequest"
	switch {
	case asks || now.role == "PreCandidate" && was.role != now.role:
		return "BecomePreCandidate"
	case now.term > was.term && was.role == "PreCandidate":
		return "BecomeCandidate"
	case now.term > was.term:
		return "Timeout"
	case now.role == "Leader" && was.role != now.role:
		return "BecomeLeader"
	case !reflect.DeepEqual(was.members, now.members) && !now.replays && !was.joins && now.applied >= now.covered:
		return "ApplyEntry"
	case was.role == "Leader" && was.role != now.role:
		return "QuorumContactLapsed"
	case now.transferee != was.transferee && now.transferee != 0:
		return "TransferLeadership"
	case now.transferee != was.transferee:
		return "AbortTransfer"
	case now.last > was.last:
		return "ClientRequest"
	case len(sent) > 0:
		return strings.TrimSuffix(sent[0]["type"].(string), "Request")
	}
	return ""
}

// ---- State

func (s *etcdServer) observe() etcdState {
	raft, was := s.raft, s.told
	now := etcdState{
		role: strings.TrimPrefix(raft.at("state").name(), "State"),
		term: raft.at("Term").number(), vote: raft.at("Vote").number(),
		commit: s.log.at("committed").number(), applied: max(was.applied, s.log.at("applied").number()),
		last: s.lastIndex(), covered: max(was.covered, s.firstIndex()-1),
		transferee: raft.at("leadTransferee").number(), members: membersOf(s.tracker()),
	}
	now.lastTerm = s.termAt(now.last)
	// The library counts a change as applied only at Advance.
	if now.covered == was.covered && !reflect.DeepEqual(was.members, now.members) {
		now.applied = s.changeBehind(now.applied)
	}
	now.replays = now.applied < s.restored
	now.joins = was.joins && !slices.Contains(now.members.all(), raft.at("id").number())
	// A candidate that a majority has refused calls itself a follower. By the paper it is none until it hears from a leader.
	if strings.HasSuffix(was.role, "Candidate") && now.role == "Follower" && now.term == was.term && raft.at("lead").IsZero() {
		now.role = was.role
	}
	if now.role == "Leader" {
		now.next, now.match = Object{}, Object{}
		for peers := s.tracker().at("Progress").MapRange(); peers.Next(); {
			if id, of := peers.Key().Uint(), (view{peers.Value()}); id != raft.at("id").number() {
				now.next[etcdName(id)], now.match[etcdName(id)] = of.at("Next").number(), of.at("Match").number()
			}
		}
	}
	return now
}

func (s *etcdServer) state(now etcdState) Object {
	state := Object{
		"currentTerm": now.term, "votedFor": etcdNameOrNil(now.vote), "role": now.role, "commitIndex": now.commit,
		"lastLogIndex": now.last, "lastLogTerm": now.lastTerm,
		"snapshot": Object{"lastIncludedIndex": now.covered, "lastIncludedTerm": s.termAt(now.covered)},
	}
	if !now.replays {
		state["lastApplied"] = max(now.applied, now.covered)
	}
	if now.applied >= now.covered && !now.replays && !now.joins {
		state["configuration"] = now.members.inWords()
	}
	if now.role == "Leader" {
		with(state, Object{"nextIndex": now.next, "matchIndex": now.match, "transferTarget": etcdNameOrNil(now.transferee)})
	}
	return state
}

func (s *etcdServer) tracker() view {
	if s.raft.has("trk") {
		return s.raft.at("trk")
	}
	return s.raft.at("prs")
}

// ---- The log: what is in the storage, then a snapshot and entries that are not written yet

func (s *etcdServer) unwritten() (snapshot, entries view, first uint64) {
	unstable := s.log.at("unstable")
	return unstable.at("snapshot").at("Metadata"), unstable.at("entries"), unstable.at("offset").number()
}

func (s *etcdServer) firstIndex() uint64 {
	snapshot, _, _ := s.unwritten()
	first, err := s.storage.FirstIndex()
	must(err)
	return max(first, snapshot.at("Index").number()+1)
}

func (s *etcdServer) lastIndex() uint64 {
	_, entries, first := s.unwritten()
	return first + uint64(entries.Len()) - 1
}

// 0 if the log has no such entry.
func (s *etcdServer) termAt(index uint64) uint64 {
	switch snapshot, entries, first := s.unwritten(); {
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

// The entries that may be new since an earlier state, and the index of the first.
func (s *etcdServer) added(was etcdState) (uint64, []view) {
	_, entries, first := s.unwritten()
	from := max(first, s.told.covered+1)
	if s.termAt(was.last) == was.lastTerm {
		from = max(from, was.last+1)
	}
	return from, entries.from(int(from - first))
}

// The index of the next change of the membership in the storage; the one given if there is none.
func (s *etcdServer) changeBehind(index uint64) uint64 {
	last, err := s.storage.LastIndex()
	must(err)
	read := reflect.ValueOf(s.storage).MethodByName("Entries")
	for next := max(index+1, s.firstIndex()); next <= last; next++ {
		one := read.Call([]reflect.Value{reflect.ValueOf(next), reflect.ValueOf(next + 1), reflect.ValueOf(uint64(0))})
		if slices.ContainsFunc(view{one[0]}.from(0), isChange) {
			return next
		}
	}
	return index
}

func (s *etcdServer) rememberTerms(from uint64) {
	s.terms[s.told.covered] = s.termAt(s.told.covered)
	for index := from; index <= s.told.last; index++ {
		s.terms[index] = s.termAt(index)
	}
}

func isChange(entry view) bool { return entry.at("Type").name() != "EntryNormal" }

// Of a change only the leader that appends it tells where it leads: the entry does not.
func etcdEntries(entries []view) []Object {
	all := make([]Object, len(entries))
	for k, entry := range entries {
		all[k] = Object{"term": entry.at("Term").number()}
		if data := entry.at("Data").Bytes(); isChange(entry) {
			continue
		} else if len(data) == 0 {
			all[k]["value"] = nil
		} else {
			all[k]["value"] = Command(data)
		}
	}
	return all
}

// ---- Messages

// What an answer does not say itself; it travels in Context, which the library does not read there.
const (
	answersSnapshot    = "to a snapshot"
	answersEarlierTerm = "to an earlier term"
)

// A message that leaves, in the paper's words. What the receiver's recorder could not know of it is put into fields
// that the library does not use in such a message.
func (s *etcdServer) sending(m view, answered Object) Object {
	to, term := m.at("To").number(), m.at("Term").number()
	if to == s.raft.at("id").number() {
		return nil
	}
	switch m.at("Type").name() {
	case "MsgHeartbeat":
		// It carries min(matchIndex, commitIndex), which is what a follower makes of AppendEntries from matchIndex on.
		match := view{s.tracker().at("Progress").MapIndex(reflect.ValueOf(to))}.at("Match").number()
		commit := s.log.at("committed").number()
		if carried := m.at("Commit").number(); carried != min(match, commit) {
			commit = carried
		}
		m.at("Index").set(match)
		m.at("LogTerm").set(s.terms[match])
		m.at("RejectHint").set(commit)
	case "MsgHeartbeatResp":
		// It tells the leader nothing of the log, so only its sender shows it.
		return addressed(m, "AppendEntriesResponse", Object{"success": true})
	case "MsgAppResp":
		if answered["type"] == "InstallSnapshotRequest" {
			m.at("Context").SetBytes([]byte(answersSnapshot))
		} else if answered["term"] != term {
			m.at("Context").SetBytes([]byte(answersEarlierTerm))
		}
	case "MsgVoteResp":
		// Who knows the leader of its term refuses its vote, given or not. That is as if the request were lost.
		if s.raft.at("Vote").IsZero() && !s.raft.at("lead").IsZero() {
			return nil
		}
	case "MsgSnap":
		s.cover(m.at("Snapshot").at("Metadata").at("Index").number())
	}
	return etcdMessage(m)
}

// nil if the paper has no such message.
func etcdMessage(m view) Object {
	index, logTerm := m.at("Index").number(), m.at("LogTerm").number()
	agrees, context := !m.at("Reject").flag(), string(m.at("Context").Bytes())
	switch m.at("Type").name() {
	case "MsgVote":
		return addressed(m, "RequestVoteRequest", Object{
			"lastLogIndex": index, "lastLogTerm": logTerm, "leadershipTransfer": context == "CampaignTransfer",
		})
	case "MsgPreVote":
		return addressed(m, "PreVoteRequest", Object{"lastLogIndex": index, "lastLogTerm": logTerm})
	case "MsgVoteResp":
		return addressed(m, "RequestVoteResponse", Object{"voteGranted": agrees})
	case "MsgPreVoteResp":
		return addressed(m, "PreVoteResponse", Object{"voteGranted": agrees})
	case "MsgApp":
		return addressed(m, "AppendEntriesRequest", Object{
			"prevLogIndex": index, "prevLogTerm": logTerm, "entries": etcdEntries(m.at("Entries").from(0)),
			"leaderCommit": m.at("Commit").number(), "readRound": 0,
		})
	case "MsgHeartbeat":
		return addressed(m, "AppendEntriesRequest", Object{
			"prevLogIndex": index, "prevLogTerm": logTerm, "entries": []Object{},
			"leaderCommit": m.at("RejectHint").number(), "readRound": 0,
		})
	case "MsgAppResp":
		if context == answersSnapshot {
			return addressed(m, "InstallSnapshotResponse", Object{"lastIncludedIndex": index, "offset": 0, "done": true})
		}
		if !agrees || context == answersEarlierTerm {
			agrees, index = false, 0
		}
		return addressed(m, "AppendEntriesResponse", Object{
			"success": agrees, "matchIndex": index, "conflictTerm": 0, "conflictIndex": 0, "readRound": 0,
		})
	case "MsgSnap":
		last := m.at("Snapshot").at("Metadata")
		return addressed(m, "InstallSnapshotRequest", Object{
			"lastIncludedIndex": last.at("Index").number(), "lastIncludedTerm": last.at("Term").number(), "offset": 0, "done": true,
		})
	case "MsgTimeoutNow":
		return addressed(m, "TimeoutNowRequest", Object{})
	}
	return nil
}

func addressed(m view, kind string, fields Object) Object {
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

// ---- Membership

// A configuration as the paper has it: joint if there are new voters.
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

func (c members) inWords() Object {
	return Object{"voters": etcdNames(c.voters), "newVoters": etcdNames(c.newVoters), "learners": etcdNames(c.learners)}
}

// Where an entry with a ConfChange or a ConfChangeV2 leads. The numbers are those of raft.proto.
func (c members) after(entry view) members {
	const addVoter, update, addLearner = 0, 2, 3
	if len(c.newVoters) > 0 {
		return members{c.newVoters, nil, c.learners}
	}
	next := c
	change := func(kind, id uint64) {
		if kind != update {
			next.voters, next.learners = having(next.voters, id, kind == addVoter), having(next.learners, id, kind == addLearner)
		}
	}
	numbers, parts := decode(entry.at("Data").Bytes())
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

func having(ids []uint64, id uint64, has bool) []uint64 {
	others := slices.DeleteFunc(slices.Clone(ids), func(each uint64) bool { return each == id })
	if has {
		return append(others, id)
	}
	return others
}

// Decodes a protocol buffer that has nothing but varints and strings of bytes, each by the number of its field.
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

// ---- Reading the library's structs

// A value of the library, or a pointer to one; a nil pointer reads as zero.
type view struct{ reflect.Value }

// The fields of each struct, by name: FieldByName is slow.
var fieldsOfType sync.Map

func (v view) field(name string) (index []int, found bool) {
	of := v.Type()
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	fields, known := fieldsOfType.Load(of)
	if !known {
		byName := map[string][]int{}
		for _, field := range reflect.VisibleFields(of) {
			byName[field.Name] = field.Index
		}
		fields, _ = fieldsOfType.LoadOrStore(of, byName)
	}
	index, found = fields.(map[string][]int)[name]
	return index, found
}

func (v view) has(name string) bool {
	_, found := v.field(name)
	return found
}

// A field, be it exported or not.
func (v view) at(name string) view {
	index, found := v.field(name)
	if !found {
		must(fmt.Errorf("%v has no field %s, expected a *raft.RawNode of version 3.5 to 3.7", v.Type(), name))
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
