// This file records the steps of each Raft server in a course lab, for `raft-conformance check`. It
// belongs in the lab's labrpc package, where it wraps the simulated network. It uses
// raft_trace_base.go, the generic Go recorder, to write the trace files.
//
// To record your implementation, change two lines in raft.go:
//
//   1. In the Raft struct, replace `mu sync.Mutex` with `mu labrpc.Mutex`.
//   2. In Make, call `rf.mu.Record(rf)` after reading the persisted state and before starting
//      any goroutines.
//
// Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each test
// gets a subdirectory with one trace file per server. A server writes a line whenever it unlocks
// its mutex after changing its state or handling a message.

package labrpc

import (
	"bytes"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"
)

// fieldNames maps each name in Figure 2 of the Raft paper to the names that an implementation may
// use for it, separated by spaces. If your implementation uses a different name, add it here. Field
// names are case-insensitive, and "a.b" means field b of field a.
var fieldNames = map[string]string{
	"currentTerm": "currentTerm term",
	"votedFor":    "votedFor voteFor",
	"role":        "role state status raftState",
	"log":         "log.entries log logs",
	"commitIndex": "commitIndex",
	"lastApplied": "lastApplied",
	"matchIndex":  "matchIndex",
	// Fields of a log entry.
	"entry.term":  "term",
	"entry.value": "command cmd",
	// RPC handlers, matched by the suffix of the method name.
	"RequestVote":   "RequestVote",
	"AppendEntries": "AppendEntries AppendEntry",
	// Fields of RPC arguments and replies.
	"term":         "term",
	"candidateId":  "candidateId",
	"lastLogIndex": "lastLogIndex",
	"lastLogTerm":  "lastLogTerm",
	"voteGranted":  "voteGranted",
	"leaderId":     "leaderId",
	"prevLogIndex": "prevLogIndex",
	"prevLogTerm":  "prevLogTerm",
	"entries":      "entries",
	"leaderCommit": "leaderCommit",
	"success":      "success",
}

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
	me        int
	peers     []*ClientEnd
	fields    map[string]reflect.Value // the Raft struct's fields, keyed by their Figure 2 names
	dead      reflect.Value            // the Raft struct's field that its Kill method sets
	trace     *Recorder
	term      int64         // currentTerm at the last observation
	lastState string        // the last observed state, excluding the log
	log       reflect.Value // a copy of the last observed log
}

// message is an RPC request or reply that a goroutine has received and is about to handle. For a
// reply, end is the endpoint that was called. For a request, end is nil.
type message struct {
	kind        string
	args, reply reflect.Value
	end         *ClientEnd
}

var (
	// Runs lists the trace directories of the tests that have run so far.
	Runs []string

	recording = On()
	started   int32    // number of calls to Record
	received  sync.Map // goroutine ID -> the message that the goroutine is handling

	rolesMu sync.Mutex
	roles   []string // distinct values of the role field, in order of first appearance
)

// Wrappers around the labrpc network.

// MakeNetwork creates a network. If recording is enabled and the caller is a test or benchmark,
// MakeNetwork also creates a new trace directory for that test.
func MakeNetwork() *Network {
	test := regexp.MustCompile(`\.((?:Test|Benchmark)\w+)`).FindSubmatch(debug.Stack())
	if recording && test != nil {
		run := newRun(string(test[1]))
		must(os.Setenv(runVariable, run))
		Runs = append(Runs, run)
	}
	return makeNetwork()
}

// MakeService creates a service whose RequestVote and AppendEntries handlers save each request for
// the recorder before they handle it.
func MakeService(receiver interface{}) *Service {
	service, found := makeService(receiver), map[string]bool{}
	for name, method := range service.methods {
		kind, handle := rpcKind(name), method.Func
		if kind == "" {
			continue
		}
		if atomic.LoadInt32(&started) == 0 {
			log.Fatal("RAFT_TRACE: no server is being recorded; call rf.mu.Record(rf) in Make")
		}
		method.Func = reflect.MakeFunc(handle.Type(), func(in []reflect.Value) []reflect.Value {
			received.Store(goroutineID(), message{kind: kind, args: in[1]})
			return handle.Call(in)
		})
		service.methods[name], found[kind] = method, true
	}
	if len(found) == 1 {
		must(errors.New("cannot find the RequestVote or AppendEntries handler; add its name to fieldNames in raft_trace.go"))
	}
	return service
}

// Call sends an RPC and reports whether a reply arrived. It saves the reply for the recorder, which
// assumes that the calling goroutine also handles the reply.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	ok := e.call(method, args, reply)
	if kind := rpcKind(method); kind != "" && ok {
		received.Store(goroutineID(), message{kind, reflect.ValueOf(args), reflect.ValueOf(reply), e})
	}
	return ok
}

// DeleteServer removes a server from the network, which simulates a crash. Steps that the server's
// goroutines take afterward are left out of the trace.
func (rn *Network) DeleteServer(name interface{}) {
	if recording {
		parts := strings.Split(fmt.Sprint(name), "-")
		path := tracePath("s" + parts[len(parts)-1])
		closeFile(path)
		if file, err := os.Stat(path); err == nil {
			must(os.Setenv("RAFT_TRACE_"+path, strconv.FormatInt(file.Size(), 10)))
		}
	}
	rn.deleteServer(name)
}

// rpcKind returns "RequestVote" or "AppendEntries" if method names one of these RPCs. It returns ""
// for any other method, including pre-votes, and if recording is disabled.
func rpcKind(method string) string {
	for _, kind := range []string{"RequestVote", "AppendEntries"} {
		for _, name := range strings.Fields(fieldNames[kind]) {
			if recording && strings.HasSuffix(method, name) && !strings.Contains(method, "Pre") {
				return kind
			}
		}
	}
	return ""
}

func goroutineID() string {
	text := make([]byte, 32)
	return strings.Fields(string(text[:runtime.Stack(text, false)]))[1]
}

// Trace files.

func serverID(i int) string { return "s" + strconv.Itoa(i) }

// start finds the Figure 2 fields in a Raft struct and opens the server's trace file. If the server
// is restarting, start also records the state that the server read from its persister.
func start(raft reflect.Value) *server {
	s := &server{me: int(intValue(fieldByName(raft, "me"))), dead: fieldByName(raft, "dead"), fields: map[string]reflect.Value{}}
	s.peers = fieldByName(raft, "peers").Interface().([]*ClientEnd)
	s.open()
	atomic.AddInt32(&started, 1)
	for i, name := range []string{"currentTerm", "votedFor", "role", "log", "commitIndex", "lastApplied", "matchIndex"} {
		field := findField(raft, name)
		if list := name == "log" || name == "matchIndex"; field.IsValid() && list == (field.Kind() == reflect.Slice) {
			s.fields[name] = field
		} else if i < 4 { // without the first four fields, some steps would go undetected
			must(fmt.Errorf("cannot find the field for %s; add its name to fieldNames in raft_trace.go", name))
		} else {
			log.Printf("RAFT_TRACE: cannot find the field for %s, so it is not recorded; add its name to fieldNames in raft_trace.go", name)
		}
	}
	s.log = reflect.MakeSlice(s.fields["log"].Type(), 0, 0)
	if state, _ := s.observe(); s.trace.Restarted() {
		s.write(Object{"action": "Restart", "state": state})
	}
	return s
}

func (s *server) open() {
	// A server that runs in its own process can keep writing after its simulated crash. Truncate
	// the file to the size that DeleteServer saved.
	path := tracePath(serverID(s.me))
	if size, err := strconv.ParseInt(os.Getenv("RAFT_TRACE_"+path), 10, 64); err == nil {
		must(os.Truncate(path, size))
	}
	servers := []string{}
	for i := range s.peers {
		servers = append(servers, serverID(i))
	}
	// Tell the checker that a server's last steps before a crash may be missing from the trace.
	s.trace = Open(serverID(s.me), servers, Object{
		"logMayLoseTail": true, "complete": []string{"changes"}, "membership": "fixed",
	})
}

func (s *server) write(line Object) {
	s.trace.Record(line)
	s.trace.Flush()
}

// Trace lines.

// record writes a line for the critical section that is ending, unless the server did nothing.
func (s *server) record() {
	term := s.term
	state, changed := s.observe()
	// In some implementations, Kill sets the role field to a fourth value. Treat that as a crash.
	if role := state["role"]; role != "Follower" && role != "Candidate" && role != "Leader" && s.isKilled() {
		s.trace.Close()
	}
	var handled Object
	if found, ok := received.LoadAndDelete(goroutineID()); ok {
		m := found.(message)
		handled = s.encodeMessage(m)
		// If a reply has a higher term that the server did not adopt, the server must have dropped
		// the reply without reading it.
		if term, hasTerm := handled["term"].(int64); hasTerm && m.end != nil && term > intValue(s.fields["currentTerm"]) {
			handled = nil
		}
	}
	if handled != nil {
		s.write(Object{"action": fmt.Sprint("Handle", handled["type"]), "message": handled, "state": state})
	} else if state["role"] == "Candidate" && s.term > term {
		s.write(Object{"action": "Timeout", "state": state})
	} else if changed {
		s.write(Object{"state": state})
	}
}

func (s *server) isKilled() bool {
	return s.dead.Kind() == reflect.Int32 && atomic.LoadInt32(s.dead.Addr().Interface().(*int32)) != 0
}

// observe returns the server's state and reports whether it has changed since the last call. The
// state includes only the part of the log that changed.
func (s *server) observe() (Object, bool) {
	state := Object{}
	for name, field := range s.fields {
		switch name {
		case "role":
			state[name] = roleName(field)
		case "votedFor":
			state[name] = nil
			// No server votes in term 0, so ignore the field's initial value.
			if n := int(intValue(field)); n >= 0 && n < len(s.peers) && intValue(s.fields["currentTerm"]) > 0 {
				state[name] = serverID(n)
			}
		case "currentTerm", "commitIndex", "lastApplied":
			state[name] = nonNegative(field)
		}
	}
	if match, found := s.fields["matchIndex"]; found && state["role"] == "Leader" {
		matchIndex := Object{}
		for i := range s.peers {
			if i != s.me {
				matchIndex[serverID(i)] = nonNegative(match.Index(i))
			}
		}
		state["matchIndex"] = matchIndex
	}
	text := fmt.Sprint(state)
	changed := text != s.lastState
	s.lastState, s.term = text, nonNegative(s.fields["currentTerm"])
	return state, s.observeLog(state) || changed
}

// observeLog adds the end and the changed part of the log to state, and reports whether the log
// has changed.
func (s *server) observeLog(state Object) bool {
	log := s.fields["log"]
	dummies := 0 // 1 if the log starts with a dummy entry at index 0
	if log.Len() > 0 && nonNegative(mustFindField(log.Index(0), "entry.term")) == 0 {
		dummies = 1
	} else if s.log.Len() > 0 && nonNegative(mustFindField(s.log.Index(0), "entry.term")) == 0 {
		must(errors.New("the log was compacted, but this recorder does not support snapshots; skip the snapshot tests"))
	}
	state["lastLogIndex"], state["lastLogTerm"] = log.Len()-dummies, 0
	if log.Len() > 0 {
		state["lastLogTerm"] = nonNegative(mustFindField(log.Index(log.Len()-1), "entry.term"))
	}
	common := commonPrefixLen(s.log, log)
	changed := common < log.Len() || common < s.log.Len()
	if !changed && common > 0 {
		return false
	}
	s.log = reflect.AppendSlice(s.log.Slice(0, common), log.Slice(common, log.Len()))
	if common < dummies {
		common = dummies
	}
	state["logTail"] = Object{"from": common - dummies + 1, "entries": entries(log.Slice(common, log.Len()))}
	return changed
}

// commonPrefixLen returns the number of leading elements that two slices have in common. It
// compares raw memory, which is much faster than comparing the elements by reflection.
func commonPrefixLen(a, b reflect.Value) int {
	x, y := rawBytes(a), rawBytes(b)
	n := 0
	if len(x) <= len(y) && bytes.Equal(x, y[:len(x)]) {
		n = len(x)
	}
	for n < len(x) && n < len(y) && x[n] == y[n] {
		n++
	}
	return n / int(a.Type().Elem().Size())
}

func rawBytes(slice reflect.Value) (content []byte) {
	length := slice.Len() * int(slice.Type().Elem().Size())
	header := (*reflect.SliceHeader)(unsafe.Pointer(&content))
	header.Data, header.Len, header.Cap = slice.Pointer(), length, length
	return content
}

func entries(slice reflect.Value) []Object {
	list := []Object{}
	for i := 0; i < slice.Len(); i++ {
		entry := Object{"term": nonNegative(mustFindField(slice.Index(i), "entry.term"))}
		if value := findField(slice.Index(i), "entry.value"); value.IsValid() {
			entry["value"] = fmt.Sprint(value)
		}
		if entry["term"] != int64(0) { // skip the dummy entry, which has term 0
			list = append(list, entry)
		}
	}
	return list
}

// roleName translates the value of an implementation's role field to "Follower", "Candidate", or
// "Leader". Every server starts as a follower and must be a candidate before it can be leader, so
// the first three distinct values appear in that order. Any other value is returned as a string.
func roleName(field reflect.Value) string {
	value := fmt.Sprint(field)
	rolesMu.Lock()
	defer rolesMu.Unlock()
	for i, name := range []string{"Follower", "Candidate", "Leader"} {
		if i == len(roles) {
			roles = append(roles, value)
		}
		if roles[i] == value {
			return name
		}
	}
	return value
}

// encodeMessage converts m to the trace format. It returns nil if the server sent m to itself.
func (s *server) encodeMessage(m message) Object {
	encoded := Object{"type": m.kind + "Request", "dest": serverID(s.me)}
	content, fields := m.args, "term lastLogIndex lastLogTerm prevLogIndex prevLogTerm entries leaderCommit"
	if m.end != nil {
		encoded["type"] = m.kind + "Response"
		content, fields = m.reply, "term voteGranted success"
	}
	for i, end := range s.peers {
		if end == m.end {
			encoded["source"] = serverID(i)
		}
	}
	for _, name := range []string{"candidateId", "leaderId"} {
		if field := findField(m.args, name); m.end == nil && field.IsValid() {
			encoded["source"] = serverID(int(intValue(field)))
		}
	}
	if encoded["source"] == encoded["dest"] {
		return nil
	}
	for _, name := range strings.Fields(fields) {
		if field := findField(content, name); !field.IsValid() {
			continue
		} else if name == "entries" {
			encoded[name] = entries(field)
		} else if name == "voteGranted" || name == "success" {
			encoded[name] = fmt.Sprint(field) == "true" || fmt.Sprint(field) == "1"
		} else {
			encoded[name] = nonNegative(field)
		}
	}
	if encoded["success"] == true {
		// A Figure 2 reply has no matchIndex, so compute it from the request.
		encoded["matchIndex"] = nonNegative(reflect.ValueOf(intValue(mustFindField(m.args, "prevLogIndex")) + int64(mustFindField(m.args, "entries").Len())))
	}
	return encoded
}

// Reflection helpers.

// findField returns the struct field that fieldNames lists for name, or the zero Value if the
// struct has no such field.
func findField(in reflect.Value, name string) reflect.Value {
	for _, path := range strings.Fields(fieldNames[name]) {
		at := in
		for _, step := range strings.Split(path, ".") {
			at = fieldByName(at, step)
		}
		if at.IsValid() {
			return at
		}
	}
	return reflect.Value{}
}

// mustFindField is like findField, but exits the program if the field does not exist.
func mustFindField(in reflect.Value, name string) reflect.Value {
	field := findField(in, name)
	if !field.IsValid() {
		must(fmt.Errorf("cannot find the field for %s; add its name to fieldNames in raft_trace.go", name))
	}
	return field
}

func fieldByName(in reflect.Value, name string) reflect.Value {
	in = reflect.Indirect(in)
	for i := 0; in.Kind() == reflect.Struct && i < in.NumField(); i++ {
		if strings.EqualFold(in.Type().Field(i).Name, name) {
			if in.CanAddr() {
				// Package reflect refuses to copy unexported fields, so access the field by its
				// address.
				return reflect.NewAt(in.Field(i).Type(), unsafe.Pointer(in.Field(i).UnsafeAddr())).Elem()
			}
			return in.Field(i)
		}
	}
	return reflect.Value{}
}

// nonNegative returns a term or index, replacing a negative placeholder such as -1 with 0.
func nonNegative(v reflect.Value) int64 {
	if n := intValue(v); n > 0 {
		return n
	}
	return 0
}

// intValue returns the value of an integer or a pointer to an integer, or -1 for a nil pointer.
func intValue(v reflect.Value) int64 {
	if v.Kind() == reflect.Ptr && v.IsNil() {
		return -1
	}
	return reflect.Indirect(v).Convert(reflect.TypeOf(int64(0))).Int()
}
