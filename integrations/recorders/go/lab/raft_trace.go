// This file records the steps of each Raft server in a course lab, for `raft-conformance check`. It
// belongs in the lab's labrpc package, where it wraps the simulated network. It reads the servers
// with raft_trace_fields.go, and writes the trace files with raft_trace_base.go.
//
// To record your implementation, change two lines in raft.go:
//
//   1. In the Raft struct, replace `mu sync.Mutex` with `mu labrpc.Mutex`.
//   2. In Make, call `rf.mu.Record(rf)` after reading the persisted state and before starting
//      any goroutines.
//
// Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each test
// gets a subdirectory with one trace file per server. A server writes a line whenever it unlocks
// its mutex after changing its state or handling a message. The line for a request has its reply.

package labrpc

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Mutex replaces sync.Mutex or sync.RWMutex in the Raft struct. After Record has been called, each
// critical section between Lock and Unlock is recorded as one step.
type Mutex struct {
	sync.RWMutex
	server *server // nil if recording is disabled
}

// Record starts recording a server. The argument must be a pointer to the server's Raft struct.
// Record does nothing if RAFT_TRACE is not set.
func (m *Mutex) Record(raft interface{}) {
	if recording {
		m.server = start(reflect.ValueOf(raft).Elem())
	}
}

// Unlock records the step taken since Lock and then releases the mutex. Recording under the lock
// keeps the trace lines in the same order as the steps.
func (m *Mutex) Unlock() {
	if m.server != nil {
		m.server.record()
	}
	m.RWMutex.Unlock()
}

// server records one Raft server from its start until it crashes. After a restart, a new server
// value appends to the same trace file.
type server struct {
	raft  reflect.Value // the Raft struct
	me    int
	peers []*ClientEnd
	run   string // the test's trace directory
	trace *Recorder

	// The Raft struct's mutex guards these fields.
	last     state           // the state after the last step
	entries  reflect.Value   // a copy of the log entries after the last step
	design   map[string]bool // the cached results of settle
	snapshot *message        // the last InstallSnapshot request

	sentTerms sync.Map // the terms for which markAsSender has been called

	mu      sync.Mutex
	replies []*message // replies whose effect has not shown yet, oldest first
	delayed []Object   // a request's line that awaits its reply, and the lines after it
}

// message is an RPC request or reply that a server has received.
type message struct {
	fields  Object // the message in the trace format
	unknown Object // the fields that the trace format lacks
	term    int64

	// For a request whose step has been recorded, this function adds the reply to the step's line.
	recordReply func(reply *message)

	// These fields are set only for a reply.
	source       int
	goroutine    string // the ID of the goroutine that made the call
	acknowledged int64  // the last index that the reply acknowledges, or -1
	needsEffect  bool   // whether only a step that shows an effect may still record the reply
}

// maxReplies limits the replies that a server remembers. The oldest ones count as lost.
const maxReplies = 1000

var (
	// Runs lists the trace directories of the tests that have run so far.
	Runs []string

	recording = On()
	started   int32    // number of calls to Record
	requests  sync.Map // goroutine ID -> the *message that the goroutine is handling
	callers   sync.Map // *ClientEnd -> the *server that calls it
)

// Wrappers around the labrpc network.

// MakeNetwork creates a network. If recording is enabled and the caller is a test or benchmark,
// MakeNetwork also creates a new trace directory for that test.
func MakeNetwork() *Network {
	test := regexp.MustCompile(`\.((?:Test|Benchmark)\w+)`).FindSubmatch(debug.Stack())
	if recording && test != nil {
		run := NewRun(string(test[1]))
		must(os.Setenv(runVariable, run))
		Runs = append(Runs, run)
	}
	return makeNetwork()
}

// MakeService creates a service whose Raft handlers save each request for the recorder before they
// handle it, and record their reply when they return.
func MakeService(receiver interface{}) *Service {
	service, found := makeService(receiver), map[string]bool{}
	for name, method := range service.methods {
		kind, handle := rpcKind(name), method.Func
		if !recording || kind == "" {
			continue
		}
		if atomic.LoadInt32(&started) == 0 {
			log.Fatal("RAFT_TRACE: no server is being recorded; call rf.mu.Record(rf) in Make")
		}
		method.Func = reflect.MakeFunc(handle.Type(), func(in []reflect.Value) []reflect.Value {
			id, request := goroutineID(), newRequest(kind, in[1])
			requests.Store(id, request)
			defer requests.Delete(id)
			// A handler may modify its arguments, for example to skip entries that it has compacted.
			args := shallowCopy(in[1])
			out := handle.Call(in)
			if request.recordReply != nil {
				request.recordReply(newReply(kind, args, in[2]))
			}
			return out
		})
		service.methods[name], found[kind] = method, true
	}
	for _, kind := range []string{"RequestVote", "AppendEntries"} {
		if found["RequestVote"] != found["AppendEntries"] && !found[kind] {
			must(errors.New("cannot find the " + kind + " handler; " + addName))
		}
	}
	return service
}

// Call sends an RPC and reports whether a reply arrived. It saves the reply for the recorder.
//
// A crashed server's calls fail. The 2025 tests reconnect such a server while its goroutines may
// still run, and it could then win an election with steps that are neither persisted nor recorded.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	caller, isRecorded := callers.Load(e)
	if isRecorded {
		caller.(*server).flush()
	}
	if isRecorded && caller.(*server).hasCrashed() {
		time.Sleep(100 * time.Millisecond) // like a lost request, so that a retry loop does not spin
		return false
	}
	kind := rpcKind(method)
	if isRecorded && kind != "" && kind != "RequestVote" {
		caller.(*server).markAsSender(number(reflect.ValueOf(args), "term"))
	}
	ok := e.call(method, args, reply)
	if !isRecorded || !ok {
		return ok
	}
	if kind != "" {
		caller.(*server).receive(e, newReply(kind, reflect.ValueOf(args), reflect.ValueOf(reply)))
	} else {
		warnOnce("the RPC %s is unknown, so it is not recorded; %s", method, addName)
	}
	return true
}

// DeleteServer removes a server from the network, which simulates a crash. Steps that the server's
// goroutines take afterward are left out of the trace.
func (rn *Network) DeleteServer(name interface{}) {
	if recording {
		parts := strings.Split(fmt.Sprint(name), "-")
		path := tracePath(currentRun(), "s"+parts[len(parts)-1])
		closeFile(path)
		if file, err := os.Stat(path); err == nil {
			must(os.Setenv("RAFT_TRACE_"+path, strconv.FormatInt(file.Size(), 10)))
		}
	}
	rn.deleteServer(name)
}

func goroutineID() string {
	text := make([]byte, 32)
	return strings.Fields(string(text[:runtime.Stack(text, false)]))[1]
}

func shallowCopy(args reflect.Value) reflect.Value {
	copied := reflect.New(pointee(args.Type()))
	copied.Elem().Set(reflect.Indirect(args))
	return copied
}

func newRequest(kind string, args reflect.Value) *message {
	m := &message{term: number(args, "term")}
	m.fields, m.unknown = encodeMessage(kind+"Request", args)
	if kind == "InstallSnapshot" {
		m.fields["done"] = true // the labs send a snapshot in one piece
	}
	if source := findField(args, "source"); source.IsValid() {
		m.fields["source"] = serverID(int(intValue(source)))
	} else if kind == "RequestVote" {
		warnOnce("cannot find the field for source in %v, so it is not checked; %s", args.Type(), addName)
	}
	return m
}

// markAsSender notes that the server sends requests as the leader of a term. Nothing in the labs
// needs leaderId, so a solution may omit it or leave it unset. The note is a file, since servers
// may be separate processes.
func (s *server) markAsSender(term int64) {
	if _, done := s.sentTerms.Load(term); !done {
		path := s.senderPath(term, serverID(s.me))
		must(os.MkdirAll(path, 0o777))
		s.sentTerms.Store(term, true)
	}
}

func (s *server) senderPath(term int64, id interface{}) string {
	return filepath.Join(s.run, "leaders", fmt.Sprint(term, "-", id))
}

// findSender sets the source of a leader's request, unless it already names a leader of its term.
func (s *server) findSender(request *message) {
	hasSent := func(id interface{}) bool {
		_, err := os.Stat(s.senderPath(request.term, id))
		return err == nil
	}
	for i := 0; i < len(s.peers) && !hasSent(request.fields["source"]); i++ {
		if hasSent(serverID(i)) {
			request.fields["source"] = serverID(i)
		}
	}
}

// newReply converts a reply. The paper's replies do not say which request they belong to, so the
// term and the acknowledged index come from the request. A reply's own term matters only if it is
// higher, and many solutions fill it in before they adopt the request's term.
func newReply(kind string, args, reply reflect.Value) *message {
	m := &message{goroutine: goroutineID(), acknowledged: -1}
	m.fields, m.unknown = encodeMessage(kind+"Response", reply)
	term, _ := m.fields["term"].(int64)
	m.term = larger(term, number(args, "term"))
	m.fields["term"] = m.term
	if kind == "AppendEntries" && m.fields["success"] != false && m.term == number(args, "term") {
		m.acknowledged = larger(intValue(mustFindField(args, "prevLogIndex"))+int64(newEntries(args).Len()), 0)
		if m.fields["success"] == true {
			m.fields["matchIndex"] = m.acknowledged
		}
	} else if kind == "InstallSnapshot" {
		index, done := number(args, "lastIncludedIndex"), m.term == number(args, "term")
		m.fields["lastIncludedIndex"], m.fields["done"] = index, done
		if done {
			m.acknowledged = index
		}
	}
	return m
}

// Trace files.

func serverID(i int) string { return "s" + strconv.Itoa(i) }

// start opens a server's trace file. If the server is restarting, start also records the state that
// the server read from its persister.
func start(raft reflect.Value) *server {
	s := &server{raft: raft, me: int(number(raft, "me")), run: currentRun()}
	s.peers = mustFindField(raft, "peers").Interface().([]*ClientEnd)
	for _, name := range []string{"commitIndex", "lastApplied", "matchIndex"} {
		if !findField(raft, name).IsValid() {
			warnOnce("cannot find the field for %s in %v, so it is not checked; %s", name, raft.Type(), addName)
		}
	}
	commitIndex, entries := findField(raft, "commitIndex"), mustFindField(raft, "log")
	if commitIndex.IsValid() && intValue(commitIndex) < 0 && entries.Len() == 0 {
		must(errors.New("commitIndex starts below 0; the recorder needs log indexes that start at 1, as in Figure 2"))
	}
	s.entries = reflect.MakeSlice(entries.Type(), 0, 0)
	s.last, entries = s.readState()
	if s.last.role == "" {
		s.last.role = "Follower"
	}
	tail := s.logTail(s.last, entries, true)
	if s.open(tail); s.trace.Restarted() {
		s.write("Restart", nil, s.last, tail)
	}
	for _, end := range s.peers {
		callers.Store(end, s)
	}
	atomic.AddInt32(&started, 1)
	return s
}

// open opens the trace file. On the first start, the header declares the server's state, because a
// solution need not start in term 0. logTail must have all entries after the snapshot.
func (s *server) open(logTail Object) {
	// A server that runs in its own process can keep writing after its simulated crash. Truncate
	// the file to the size that DeleteServer saved.
	path := tracePath(s.run, serverID(s.me))
	if size, err := strconv.ParseInt(os.Getenv("RAFT_TRACE_"+path), 10, 64); err == nil {
		must(os.Truncate(path, size))
	}
	servers := []string{}
	for i := range s.peers {
		servers = append(servers, serverID(i))
	}
	initial := with(s.encodeState(s.last), Object{"log": logTail["entries"]})
	// Tell the checker that a server's last steps before a crash may be missing from the trace.
	s.trace = OpenIn(s.run, serverID(s.me), servers, Object{
		"logMayLoseTail": true, "complete": []string{"changes"}, "membership": "fixed",
		"initial": Object{serverID(s.me): with(initial, Object{"role": "Follower"})},
	})
}

func (s *server) hasCrashed() bool {
	isOpen := false
	s.trace.whileOpen(func() { isOpen = true })
	return !isOpen
}

func (s *server) encodeState(now state) Object {
	fields := Object{
		"currentTerm": now.term, "votedFor": now.votedFor, "role": now.role,
		"lastLogIndex": now.log.lastIndex, "lastLogTerm": now.log.lastTerm,
	}
	if now.log.snapshotIndex > 0 {
		fields["snapshot"] = encodeSnapshot(now.log)
	}
	if now.commitIndex >= 0 {
		fields["commitIndex"] = now.commitIndex
	}
	if now.lastApplied >= 0 {
		fields["lastApplied"] = now.lastApplied
	}
	if now.matchIndex != nil {
		matchIndex := Object{}
		for i, index := range now.matchIndex {
			matchIndex[serverID(i)] = index
		}
		delete(matchIndex, serverID(s.me))
		fields["matchIndex"] = matchIndex
	}
	return fields
}

func encodeSnapshot(bounds logBounds) Object {
	return Object{"lastIncludedIndex": bounds.snapshotIndex, "lastIncludedTerm": bounds.snapshotTerm}
}

// encodeLine returns a step's line. A line with a message is named after the message's handler.
// The action may be empty, and m and logTail may be nil.
func (s *server) encodeLine(action string, m *message, now state, logTail Object) Object {
	fields := s.encodeState(now)
	if action == "Restart" {
		fields["snapshot"] = encodeSnapshot(now.log)
	}
	if logTail != nil {
		fields["logTail"] = logTail
	}
	line := Object{"state": fields}
	if m != nil {
		line["action"] = fmt.Sprint("Handle", m.fields["type"])
		line["message"] = with(Object{"dest": serverID(s.me)}, m.fields)
		if len(m.unknown) > 0 {
			line["note"] = m.unknown
		}
	} else if action != "" {
		line["action"] = action
	}
	return line
}

// write appends a step's line to the trace, after any delayed lines.
func (s *server) write(action string, m *message, now state, logTail Object) {
	line := s.encodeLine(action, m, now, logTail)
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.delayed) > 0 {
		s.delayed = append(s.delayed, line)
		return
	}
	s.trace.Record(line)
	s.trace.Flush()
}

// writeWithReply delays a request's line until the handler returns, because a handler may fill in
// its reply after it unlocks the mutex.
func (s *server) writeWithReply(request *message, now state, logTail Object) {
	line := s.encodeLine("", request, now, logTail)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.delayed = append(s.delayed, line)
	request.recordReply = func(reply *message) {
		defer s.flush()
		// With CondInstallSnapshot, the snapshot is installed later, so this step acknowledges nothing.
		if reply.fields["done"] == true && reply.acknowledged > larger(now.log.snapshotIndex, now.commitIndex) {
			return
		}
		reply.fields["source"] = serverID(s.me)
		if sender, isKnown := request.fields["source"]; isKnown {
			reply.fields["dest"] = sender
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		line["sent"] = []Object{reply.fields}
	}
}

// flush writes the delayed lines, which must be in the file before the server sends any message. If
// a handler is still running, its line has no "sent", and the checker treats the reply as unknown.
func (s *server) flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.delayed {
		s.trace.Record(line)
	}
	s.delayed = nil
	s.trace.Flush()
}

// logTail returns the part of the log that differs from the last step's, or nil if nothing does. If
// whole is true, it returns all entries after the snapshot.
func (s *server) logTail(now state, entries reflect.Value, whole bool) Object {
	common := 0
	if !whole {
		common = commonPrefixLen(s.entries, entries)
		if common == entries.Len() && common == s.entries.Len() {
			return nil
		}
	}
	tail := entries.Slice(common, entries.Len())
	s.entries = reflect.AppendSlice(s.entries.Slice(0, common), tail)
	return Object{"from": now.log.snapshotIndex + int64(common) + 1, "entries": encodeEntries(tail)}
}

// Steps.

// record writes the lines for the critical section that is ending, unless the server did nothing.
func (s *server) record() {
	id, before := goroutineID(), s.last
	var request *message
	if found, ok := requests.LoadAndDelete(id); ok {
		if request = found.(*message); request.fields["type"] != "RequestVoteRequest" {
			s.findSender(request)
		}
		if request.fields["source"] == serverID(s.me) {
			request = nil
		}
	}
	now, entries := s.readState()
	now.role = s.effectiveRole(now, request)
	tail := s.logTail(now, entries, now.log.snapshotIndex != before.log.snapshotIndex)
	changed := tail != nil || !reflect.DeepEqual(now, before)
	s.last = now
	switch {
	case now.role != "Follower" && now.role != "Candidate" && now.role != "Leader" && s.isKilled():
		// In some solutions, Kill sets the role field to a fourth value. Treat that as a crash.
		s.flush()
		s.trace.Close()
	case request != nil:
		s.writeWithReply(request, now, tail)
		if request.fields["type"] == "InstallSnapshotRequest" {
			s.snapshot = request
		}
	case now.role == "Candidate" && now.term > before.term:
		s.write("Timeout", nil, now, tail)
	case now.log.snapshotIndex > before.log.snapshotIndex:
		// A solution may install a snapshot after the handler has returned (CondInstallSnapshot).
		if s.snapshot != nil && now.log.snapshotIndex > before.commitIndex && s.snapshot.fields["lastIncludedIndex"] == now.log.snapshotIndex {
			s.write("", s.snapshot, now, tail)
		} else {
			s.write("TakeSnapshot", nil, now, tail)
		}
	case now.role == "Leader" && now.log.lastIndex > before.log.lastIndex:
		// A leader may append a no-op in the step that elects it. The specification needs two steps.
		elected := now
		elected.log = before.log
		s.recordReplies(id, before, elected, nil, before.role != "Leader")
		s.write("ClientRequest", nil, now, tail)
	default:
		s.recordReplies(id, before, now, tail, changed)
	}
}

// effectiveRole returns the role to record. A server is a candidate from the step in which it
// increments its term, even if the solution sets the role earlier or has no such role.
func (s *server) effectiveRole(now state, handled *message) string {
	if now.role != "Candidate" && now.role != "" {
		return now.role
	}
	if now.role == "Candidate" && (now.term > s.last.term || s.last.role != "Follower") {
		return "Candidate"
	}
	fromLeader := handled != nil && handled.term == now.term && handled.fields["type"] != "RequestVoteRequest"
	if now.votedFor == serverID(s.me) && !fromLeader && (now.term > s.last.term || s.last.role == "Candidate") {
		return "Candidate"
	}
	return "Follower"
}

func (s *server) isKilled() bool {
	dead := findField(s.raft, "dead")
	return dead.Kind() == reflect.Int32 && atomic.LoadInt32(dead.Addr().Interface().(*int32)) != 0
}

// Replies.
//
// The goroutine that makes a call may handle the reply at once, in a later critical section, or
// not at all, or it may pass the reply to another goroutine. So a reply waits in s.replies until a
// step shows its effect. To the checker, a reply that never has an effect is a lost message.

func (s *server) receive(end *ClientEnd, reply *message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// If the outcome is unknown, as with an enum, record the reply only if it raises matchIndex. The
	// checker then verifies that the follower accepted the request.
	isUnknown := reply.fields["type"] == "AppendEntriesResponse" && reply.fields["success"] == nil
	if isUnknown && reply.acknowledged >= 0 && fieldPath(s.raft.Type(), "matchIndex") != nil {
		reply.fields["success"], reply.fields["matchIndex"], reply.needsEffect = true, reply.acknowledged, true
	}
	for i, peer := range s.peers {
		if peer == end && i != s.me {
			reply.source, reply.fields["source"] = i, serverID(i)
			s.replies = append(s.replies, reply)
		}
	}
	if len(s.replies) > maxReplies {
		s.replies = s.replies[1:]
	}
}

// recordReplies writes one line for each reply that a step of the given goroutine handled. If there
// is none, it writes a line only if the state changed.
func (s *server) recordReplies(goroutine string, before, now state, logTail Object, changed bool) {
	replies := s.takeReplies(goroutine, before, now)
	if len(replies) == 0 && changed {
		s.write("", nil, now, logTail)
	}
	for i, reply := range replies {
		if i == len(replies)-1 {
			s.write("", reply, now, logTail)
			break
		}
		if before.matchIndex != nil && now.matchIndex != nil {
			before.matchIndex[reply.source] = now.matchIndex[reply.source]
		}
		s.write("", reply, before, nil)
	}
}

// takeReplies removes and returns the replies that explain a step. It prefers the goroutine's own
// reply, so that a mistake in handling that reply is reported with it.
func (s *server) takeReplies(goroutine string, before, now state) (taken []*message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// take moves the newest reply that matches to taken, and reports whether there was one.
	take := func(matches func(*message) bool) bool {
		for i := len(s.replies) - 1; i >= 0; i-- {
			if matches(s.replies[i]) {
				taken = append(taken, s.replies[i])
				s.replies = append(s.replies[:i], s.replies[i+1:]...)
				return true
			}
		}
		return false
	}
	takeAll := func(matches func(*message) bool) {
		for take(func(m *message) bool { return !m.needsEffect && m.term == now.term && matches(m) }) {
		}
	}
	var own *message
	for _, m := range s.replies {
		if m.goroutine == goroutine {
			own = m
		}
	}
	takeOwn := func(matches func(*message) bool) bool {
		return take(func(m *message) bool { return m == own && matches(m) })
	}
	switch {
	case now.term > before.term:
		hasTerm := func(m *message) bool { return m.term == now.term }
		_ = takeOwn(hasTerm) || take(hasTerm)
	case now.role == "Leader" && before.role != "Leader":
		takeAll(func(m *message) bool { return m.fields["voteGranted"] == true })
	case now.matchIndex != nil:
		for i, index := range now.matchIndex {
			i, index := i, index
			isFromPeer := func(m *message) bool { return m.source == i }
			acknowledges := func(m *message) bool { return m.source == i && m.acknowledged == index }
			isCurrent := func(m *message) bool { return acknowledges(m) && m.term == now.term }
			if index != before.matchIndex[i] {
				_ = takeOwn(acknowledges) || take(isCurrent) || takeOwn(isFromPeer) || take(acknowledges)
			}
		}
	case now.role == "Leader":
		// Without matchIndex, the effect of an acknowledgment does not show.
		takeAll(func(m *message) bool { return m.acknowledged >= 0 })
	}
	// The goroutine's own reply counts as handled if it needs no visible effect. It stays in
	// s.replies in case a later step shows one, which the checker treats as a duplicate.
	if len(taken) == 0 && own != nil && !own.needsEffect && own.term <= before.term {
		if now.matchIndex == nil || own.term < now.term || own.acknowledged <= now.matchIndex[own.source] {
			own.needsEffect, taken = true, []*message{own}
		}
	}
	return taken
}
