// This file records what each server of a Raft does, for `raft-conformance check`. It lies in the folder labrpc of the
// labs, whose network calls it. Two lines of the Raft change: `mu sync.Mutex` becomes `mu labrpc.Mutex`, and Make calls
// `rf.mu.Record(rf)` when it has read the persister, before it starts its goroutines.
//
// RAFT_TRACE names a folder. Each test gets a folder of its own in there, with a file for each server, and in it a line
// for each time that the server unlocked its mutex and had done something. Without RAFT_TRACE nothing is recorded.
// The files are written by raft_trace_base.go, which is the general recorder for Go.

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

// How a Raft may call what the paper's Figure 2 names, in small letters or not. Add what yours says; "a.b" is the field
// b of the field a.
var names = map[string]string{
	"currentTerm": "currentTerm term",
	"votedFor":    "votedFor voteFor",
	"role":        "role state status raftState",
	"log":         "log.entries log logs",
	"commitIndex": "commitIndex",
	"lastApplied": "lastApplied",
	"matchIndex":  "matchIndex",
	// of an entry of the log
	"entry.term":  "term",
	"entry.value": "command cmd",
	// the methods that handle requests, by the end of their names
	"RequestVote":   "RequestVote",
	"AppendEntries": "AppendEntries AppendEntry",
	// of requests and answers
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

// Mutex takes the place of sync.Mutex, and of sync.RWMutex, in the struct of the Raft.
type Mutex struct {
	sync.RWMutex
	server *server // nil if nothing is recorded
}

// Record begins to record a Raft, given as the pointer to its struct.
func (m *Mutex) Record(raft interface{}) {
	if recording {
		m.server = start(reflect.ValueOf(raft).Elem())
	}
}

// Unlock writes down what was done since Lock, before anybody else can do more.
func (m *Mutex) Unlock() {
	if m.server != nil {
		m.server.record()
	}
	m.RWMutex.Unlock()
}

// A server from its start to its crash. The next one goes on in the same file.
type server struct {
	me      int
	peers   []*ClientEnd
	fields  map[string]reflect.Value // of the Raft, by the names of Figure 2
	dead    reflect.Value            // what Kill sets
	trace   *Recorder
	term    int64         // in the last line
	written string        // the state in the last line, but for the log
	log     reflect.Value // a copy of the log in the last line
}

// What a goroutine has to handle: a request, or the answer that came from an end.
type message struct {
	kind        string
	args, reply reflect.Value
	end         *ClientEnd
}

var (
	// Runs are the folders of the tests so far.
	Runs []string

	recording = On()
	started   int32    // how many servers have called Record
	received  sync.Map // messages, by goroutine

	rolesMu sync.Mutex
	roles   []string // the values of the role, in the order in which they occurred
)

// ---- What the network calls

// MakeNetwork begins a run, if a test calls it.
func MakeNetwork() *Network {
	test := regexp.MustCompile(`\.((?:Test|Benchmark)\w+)`).FindSubmatch(debug.Stack())
	if recording && test != nil {
		run := newRun(string(test[1]))
		must(os.Setenv(runVariable, run))
		Runs = append(Runs, run)
	}
	return makeNetwork()
}

// MakeService notes each request before the Raft handles it.
func MakeService(receiver interface{}) *Service {
	service, found := makeService(receiver), map[string]bool{}
	for name, method := range service.methods {
		kind, handle := kindOf(name), method.Func
		if kind == "" {
			continue
		}
		if atomic.LoadInt32(&started) == 0 {
			log.Fatal("RAFT_TRACE: nothing is recorded, since Make does not call rf.mu.Record(rf)")
		}
		method.Func = reflect.MakeFunc(handle.Type(), func(in []reflect.Value) []reflect.Value {
			received.Store(goroutine(), message{kind: kind, args: in[1]})
			return handle.Call(in)
		})
		service.methods[name], found[kind] = method, true
	}
	if len(found) == 1 {
		must(errors.New("RequestVote or AppendEntries is not found: say in raft_trace.go what the Raft calls it"))
	}
	return service
}

// Call notes the answer, which the same goroutine handles.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	answered := e.call(method, args, reply)
	if kind := kindOf(method); kind != "" && answered {
		received.Store(goroutine(), message{kind, reflect.ValueOf(args), reflect.ValueOf(reply), e})
	}
	return answered
}

// DeleteServer is a crash. What the server does from now on does not reach its file.
func (rn *Network) DeleteServer(name interface{}) {
	if recording {
		words := strings.Split(fmt.Sprint(name), "-")
		path := pathOf("s" + words[len(words)-1])
		closeFile(path)
		if file, err := os.Stat(path); err == nil {
			must(os.Setenv("RAFT_TRACE_"+path, strconv.FormatInt(file.Size(), 10)))
		}
	}
	rn.deleteServer(name)
}

// The RPC of the paper that a method is, if it is one and is recorded.
func kindOf(method string) string {
	for _, kind := range []string{"RequestVote", "AppendEntries"} {
		for _, name := range strings.Fields(names[kind]) {
			if recording && strings.HasSuffix(method, name) && !strings.Contains(method, "Pre") {
				return kind
			}
		}
	}
	return ""
}

func goroutine() string {
	text := make([]byte, 32)
	return strings.Fields(string(text[:runtime.Stack(text, false)]))[1]
}

// ---- Files

func id(i int) string { return "s" + strconv.Itoa(i) }

// Begins the file of a server, or goes on in it with what the server found on its disk.
func start(raft reflect.Value) *server {
	s := &server{me: int(number(named(raft, "me"))), dead: named(raft, "dead"), fields: map[string]reflect.Value{}}
	s.peers = named(raft, "peers").Interface().([]*ClientEnd)
	s.open()
	atomic.AddInt32(&started, 1)
	for i, name := range []string{"currentTerm", "votedFor", "role", "log", "commitIndex", "lastApplied", "matchIndex"} {
		field := find(raft, name)
		if list := name == "log" || name == "matchIndex"; field.IsValid() && list == (field.Kind() == reflect.Slice) {
			s.fields[name] = field
		} else if i < 4 { // without these, whole steps would be missing
			must(fmt.Errorf("%s is not found: say in raft_trace.go what the Raft calls it", name))
		} else {
			log.Printf("RAFT_TRACE: %s is not recorded: say in raft_trace.go what the Raft calls it", name)
		}
	}
	s.log = reflect.MakeSlice(s.fields["log"].Type(), 0, 0)
	if state, _ := s.observe(); s.trace.Restarted() {
		s.write(Object{"action": "Restart", "state": state})
	}
	return s
}

func (s *server) open() {
	// What a process wrote between its crash and its end is removed.
	path := pathOf(id(s.me))
	if size, err := strconv.ParseInt(os.Getenv("RAFT_TRACE_"+path), 10, 64); err == nil {
		must(os.Truncate(path, size))
	}
	servers := []string{}
	for i := range s.peers {
		servers = append(servers, id(i))
	}
	// Leaders send again from further back; what a server did while it crashed may be missing.
	s.trace = Open(id(s.me), servers, Object{"accept": []string{"AppendEntries.nextIndex"}, "logMayLoseTail": true})
}

func (s *server) write(line Object) {
	s.trace.Record(line)
	s.trace.Flush()
}

// ---- What a line says

func (s *server) record() {
	term := s.term
	state, changed := s.observe()
	// Some have a fourth role, which Kill gives them.
	if role := state["role"]; role != "Follower" && role != "Candidate" && role != "Leader" && s.isKilled() {
		s.trace.Close()
	}
	var handled Object
	if found, is := received.LoadAndDelete(goroutine()); is {
		m := found.(message)
		handled = s.show(m)
		// An answer of a later term that is not taken was dropped unread.
		if term, shown := handled["term"].(int64); shown && m.end != nil && term > number(s.fields["currentTerm"]) {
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

// The state, of the log only what is new, and whether it differs from the last line.
func (s *server) observe() (Object, bool) {
	state := Object{}
	for name, field := range s.fields {
		switch name {
		case "role":
			state[name] = role(field)
		case "votedFor":
			state[name] = nil
			// Nobody votes in term 0, whatever the field begins with.
			if n := int(number(field)); n >= 0 && n < len(s.peers) && number(s.fields["currentTerm"]) > 0 {
				state[name] = id(n)
			}
		case "currentTerm", "commitIndex", "lastApplied":
			state[name] = count(field)
		}
	}
	if match, found := s.fields["matchIndex"]; found && state["role"] == "Leader" {
		known := Object{}
		for i := range s.peers {
			if i != s.me {
				known[id(i)] = count(match.Index(i))
			}
		}
		state["matchIndex"] = known
	}
	text := fmt.Sprint(state)
	changed := text != s.written
	s.written, s.term = text, count(s.fields["currentTerm"])
	return state, s.observeLog(state) || changed
}

func (s *server) observeLog(state Object) bool {
	log := s.fields["log"]
	before := 0 // many have something at 0 that is no entry, so that the first is at 1
	if log.Len() > 0 && count(need(log.Index(0), "entry.term")) == 0 {
		before = 1
	} else if s.log.Len() > 0 && count(need(s.log.Index(0), "entry.term")) == 0 {
		must(errors.New("a snapshot has taken the place of entries, which is not recorded; leave such tests out"))
	}
	same := alike(s.log, log)
	changed := same < log.Len() || same < s.log.Len()
	if !changed && same > 0 {
		state["lastLogIndex"] = same - before
		return false
	}
	s.log = reflect.AppendSlice(s.log.Slice(0, same), log.Slice(same, log.Len()))
	if same < before {
		same = before
	}
	state["logTail"] = Object{"from": same - before + 1, "entries": entries(log.Slice(same, log.Len()))}
	return changed
}

// How many elements two slices have in common, from the first one on. Their memory is compared, which is fast.
func alike(a, b reflect.Value) int {
	x, y := memory(a), memory(b)
	n := 0
	if len(x) <= len(y) && bytes.Equal(x, y[:len(x)]) {
		n = len(x)
	}
	for n < len(x) && n < len(y) && x[n] == y[n] {
		n++
	}
	return n / int(a.Type().Elem().Size())
}

func memory(slice reflect.Value) (content []byte) {
	length := slice.Len() * int(slice.Type().Elem().Size())
	header := (*reflect.SliceHeader)(unsafe.Pointer(&content))
	header.Data, header.Len, header.Cap = slice.Pointer(), length, length
	return content
}

func entries(slice reflect.Value) []Object {
	list := []Object{}
	for i := 0; i < slice.Len(); i++ {
		entry := Object{"term": count(need(slice.Index(i), "entry.term"))}
		if value := find(slice.Index(i), "entry.value"); value.IsValid() {
			entry["value"] = fmt.Sprint(value)
		}
		if entry["term"] != int64(0) { // otherwise it is what lies before the first entry
			list = append(list, entry)
		}
	}
	return list
}

// Nobody leads who was not a candidate, and all begin as followers: the order tells what the values mean.
func role(field reflect.Value) string {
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

// The message as the paper has it; nil if it is none between servers.
func (s *server) show(m message) Object {
	shown := Object{"type": m.kind + "Request", "dest": id(s.me)}
	content, fields := m.args, "term lastLogIndex lastLogTerm prevLogIndex prevLogTerm entries leaderCommit"
	if m.end != nil {
		shown["type"] = m.kind + "Response"
		content, fields = m.reply, "term voteGranted success"
	}
	for i, end := range s.peers {
		if end == m.end {
			shown["source"] = id(i)
		}
	}
	for _, name := range []string{"candidateId", "leaderId"} {
		if field := find(m.args, name); m.end == nil && field.IsValid() {
			shown["source"] = id(int(number(field)))
		}
	}
	if shown["source"] == shown["dest"] {
		return nil
	}
	for _, name := range strings.Fields(fields) {
		if field := find(content, name); !field.IsValid() {
			continue
		} else if name == "entries" {
			shown[name] = entries(field)
		} else if name == "voteGranted" || name == "success" {
			shown[name] = fmt.Sprint(field) == "true" || fmt.Sprint(field) == "1"
		} else {
			shown[name] = count(field)
		}
	}
	if shown["success"] == true {
		// How far this answer goes is known from what was asked.
		shown["matchIndex"] = count(reflect.ValueOf(number(need(m.args, "prevLogIndex")) + int64(need(m.args, "entries").Len())))
	}
	return shown
}

// ---- Reading a struct, whatever its fields are called

func find(in reflect.Value, name string) reflect.Value {
	for _, path := range strings.Fields(names[name]) {
		at := in
		for _, step := range strings.Split(path, ".") {
			at = named(at, step)
		}
		if at.IsValid() {
			return at
		}
	}
	return reflect.Value{}
}

// The same for what a line cannot do without.
func need(in reflect.Value, name string) reflect.Value {
	field := find(in, name)
	if !field.IsValid() {
		must(fmt.Errorf("%s is not found: say in raft_trace.go what the Raft calls it", name))
	}
	return field
}

func named(in reflect.Value, name string) reflect.Value {
	in = reflect.Indirect(in)
	for i := 0; in.Kind() == reflect.Struct && i < in.NumField(); i++ {
		if strings.EqualFold(in.Type().Field(i).Name, name) {
			if in.CanAddr() {
				// As if its name began with a capital letter: otherwise it cannot be copied.
				return reflect.NewAt(in.Field(i).Type(), unsafe.Pointer(in.Field(i).UnsafeAddr())).Elem()
			}
			return in.Field(i)
		}
	}
	return reflect.Value{}
}

// A term or an index; what is less than nothing is nothing.
func count(v reflect.Value) int64 {
	if n := number(v); n > 0 {
		return n
	}
	return 0
}

// A whole number; that of a pointer to nothing is -1.
func number(v reflect.Value) int64 {
	if v.Kind() == reflect.Ptr && v.IsNil() {
		return -1
	}
	return reflect.Indirect(v).Convert(reflect.TypeOf(int64(0))).Int()
}
