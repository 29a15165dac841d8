// This file reads a lab solution's state and messages by reflection, for raft_trace.go. If the
// recorder cannot find one of your fields, add its name to fieldNames.

package labrpc

import (
	"bytes"
	"encoding"
	"encoding/gob"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"sort"
	"strings"
	"sync"
	"unsafe"
)

// fieldNames maps each name in Figures 2 and 13 of the Raft paper to the names that a solution may
// use for it, separated by spaces. Case and underscores are ignored, and "idx" stands for "index".
// A field may also have one of the prefixes, or be in a nested struct, such as rf.log.entries.
var fieldNames = map[string]string{
	// Fields of the Raft struct.
	"me":             "me",
	"peers":          "peers",
	"persister":      "persister",
	"dead":           "dead",
	"currentTerm":    "currentTerm curTerm term",
	"votedFor":       "votedFor voteFor votedTo voteTo vote",
	"role":           "role state status identity isLeader",
	"log":            "log logs entries logEntries tailLog",
	"commitIndex":    "commitIndex committedIndex committed",
	"lastApplied":    "lastApplied lastAppliedIndex applied",
	"matchIndex":     "matchIndex matchIndexes matchIndices matchedIndex match",
	"snapshot.index": "lastIncludedIndex lastIncludeIndex lastSnapshotIndex snapshotLastIndex snapLastIndex snapshotIndex snapshotLastIncludedIndex",
	"snapshot.term":  "lastIncludedTerm lastIncludeTerm lastSnapshotTerm snapshotLastTerm snapLastTerm snapshotTerm snapshotLastIncludedTerm",
	// The field of a struct that tracks one follower, such as rf.progress[i].
	"peer.matchIndex": "matchIndex matchedIndex match",
	// Fields of a log entry.
	"entry.term":  "term",
	"entry.index": "index",
	"entry.value": "command cmd data",
	// RPC handlers, matched by any part of the method name.
	"RequestVote":     "RequestVote",
	"AppendEntries":   "AppendEntries AppendEntry",
	"InstallSnapshot": "InstallSnapshot",
	// Fields of RPC arguments and replies.
	"term":              "term",
	"source":            "candidateId candidateIndex candidate leaderId leaderIndex leader from id me",
	"lastLogIndex":      "lastLogIndex lastIndex",
	"lastLogTerm":       "lastLogTerm lastTerm",
	"voteGranted":       "voteGranted granted",
	"prevLogIndex":      "prevLogIndex preLogIndex prevIndex",
	"prevLogTerm":       "prevLogTerm preLogTerm prevTerm",
	"entries":           "entries logEntries logs",
	"leaderCommit":      "leaderCommit commitIndex committedIndex",
	"success":           "success succeeded accepted",
	"lastIncludedIndex": "lastIncludedIndex lastIncludeIndex lastIncludedLogIndex snapshotIndex",
	"lastIncludedTerm":  "lastIncludedTerm lastIncludeTerm lastIncludedLogTerm snapshotTerm",
	// Fields of RPCs that are not checked: the snapshot's contents and the hints in a rejection.
	"unchecked": "data snapshot snapshotData offset done xTerm xIndex xLen conflictTerm conflictIndex to",
}

// prefixes lists the words that may precede a name, as in LeaderTerm or currentRole.
const prefixes = "current raft server node peer leader candidate follower log entry command reply"

// messageFields lists the fields of each message type in the trace format.
var messageFields = map[string][]string{
	"RequestVoteRequest":      {"term", "lastLogIndex", "lastLogTerm"},
	"RequestVoteResponse":     {"term", "voteGranted"},
	"AppendEntriesRequest":    {"term", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit"},
	"AppendEntriesResponse":   {"term", "success"},
	"InstallSnapshotRequest":  {"term", "lastIncludedIndex", "lastIncludedTerm"},
	"InstallSnapshotResponse": {"term"},
}

const addName = "add its name to fieldNames in raft_trace_fields.go"

var (
	fieldPaths sync.Map // fieldKey -> the result of searchField
	warnings   sync.Map // the warnings that have been printed

	rolesMu sync.Mutex
	roles   []string // distinct values of the role field, in order of first appearance
)

func warnOnce(format string, args ...interface{}) {
	text := fmt.Sprintf(format, args...)
	if _, printed := warnings.LoadOrStore(text, true); !printed {
		log.Print("RAFT_TRACE: warning: ", text)
	}
}

// Server state.

// state is a server's state at the end of a critical section.
type state struct {
	term                     int64
	votedFor                 interface{} // a server ID or nil
	role                     string
	commitIndex, lastApplied int64   // -1 if the solution has no such field
	matchIndex               []int64 // nil unless the server is the leader and has the field
	log                      logBounds
}

// logBounds is the index and term of the last entry in the snapshot, and of the last entry in the
// log.
type logBounds struct{ snapshotIndex, snapshotTerm, lastIndex, lastTerm int64 }

// readState returns the server's state and the slice of its entries after the snapshot.
func (s *server) readState() (state, reflect.Value) {
	now := state{term: number(s.raft, "currentTerm"), role: roleName(mustFindField(s.raft, "role"))}
	// No server votes in term 0, so ignore the field's initial value.
	if n := int(intValue(mustFindField(s.raft, "votedFor"))); n >= 0 && n < len(s.peers) && now.term > 0 {
		now.votedFor = serverID(n)
	}
	var entries reflect.Value
	now.log, entries = s.readLog()
	var offset int64
	if now.log.snapshotIndex > 0 && s.countsFromSnapshot(now.log.snapshotIndex) {
		warnOnce("commitIndex counts from the snapshot, so matchIndex is not checked after the first snapshot")
		offset = now.log.snapshotIndex
	}
	// The entries in a snapshot are committed and applied, even if the solution updates these two
	// fields later, as it does when the service takes a snapshot in the middle of a batch.
	progress := func(name string) int64 {
		if field := findField(s.raft, name); field.IsValid() {
			return larger(offset+intValue(field), now.log.snapshotIndex)
		}
		return -1
	}
	now.commitIndex, now.lastApplied = progress("commitIndex"), progress("lastApplied")
	if match := findField(s.raft, "matchIndex"); match.IsValid() && now.role == "Leader" && offset == 0 {
		now.matchIndex = make([]int64, len(s.peers))
		for i := range s.peers {
			if i != s.me {
				now.matchIndex[i] = matchIndexOf(match, i)
			}
		}
	}
	return now, entries
}

// matchIndexOf returns a peer's matchIndex from a slice or map of numbers, or of structs.
func matchIndexOf(all reflect.Value, peer int) int64 {
	var match reflect.Value
	if all.Kind() == reflect.Map {
		match = all.MapIndex(reflect.ValueOf(peer).Convert(all.Type().Key()))
	} else if peer < all.Len() {
		match = all.Index(peer)
	}
	if match = reflect.Indirect(match); match.Kind() == reflect.Struct {
		match = findField(match, "peer.matchIndex")
	}
	if !match.IsValid() {
		return 0
	}
	return larger(intValue(match), 0)
}

// readLog returns the bounds of the log and the slice of its entries after the snapshot. In many
// solutions, the first element of the log is a dummy entry that stands for the snapshot.
func (s *server) readLog() (logBounds, reflect.Value) {
	entries := mustFindField(s.raft, "log")
	var bounds logBounds
	if findField(s.raft, "snapshot.index").IsValid() {
		bounds.snapshotIndex = number(s.raft, "snapshot.index")
	}
	if bounds.snapshotIndex > 0 && findField(s.raft, "snapshot.term").IsValid() {
		bounds.snapshotTerm = number(s.raft, "snapshot.term")
	}
	hasIndexes := fieldPath(entries.Type().Elem(), "entry.index") != nil
	hasDummy := !hasIndexes && bounds.snapshotIndex > 0 && s.keepsDummy(bounds.snapshotIndex+int64(entries.Len()))
	if entries.Len() > 0 {
		first := entries.Index(0)
		term := number(first, "entry.term")
		if hasIndexes && term > 0 && number(first, "entry.index") != bounds.snapshotIndex+1 {
			hasDummy, bounds.snapshotIndex, bounds.snapshotTerm = true, number(first, "entry.index"), term
		}
		if hasDummy || term == 0 {
			entries = entries.Slice(1, entries.Len())
			if bounds.snapshotTerm == 0 {
				bounds.snapshotTerm = term
			}
		}
	}
	if bounds.snapshotTerm == 0 && (bounds.snapshotIndex > 0 || s.hasSavedSnapshot()) {
		must(errors.New("cannot find the field for snapshot.index or snapshot.term; " + addName))
	}
	bounds.lastIndex, bounds.lastTerm = bounds.snapshotIndex+int64(entries.Len()), bounds.snapshotTerm
	if entries.Len() > 0 {
		bounds.lastTerm = number(entries.Index(entries.Len()-1), "entry.term")
	}
	return bounds, entries
}

// keepsDummy reports whether a compacted log starts with a dummy entry. lastIndex is the log's last
// index if it does not. Compaction does not change the last index, so the first snapshot tells.
func (s *server) keepsDummy(lastIndex int64) bool {
	return s.settle("keeps-dummy", lastIndex == s.last.log.lastIndex+1)
}

// countsFromSnapshot reports whether commitIndex and lastApplied are positions in the compacted log
// instead of log indexes. If so, the first snapshot lowers commitIndex by the snapshot's index.
func (s *server) countsFromSnapshot(snapshotIndex int64) bool {
	field := findField(s.raft, "commitIndex")
	return field.IsValid() && s.settle("counts-from-snapshot", intValue(field)+snapshotIndex == s.last.commitIndex)
}

// settle reports whether the solution has a feature, as first observed by any server of the test.
// It keeps that observation in a file, since servers may be separate processes.
func (s *server) settle(feature string, observed bool) bool {
	if _, isSettled := s.design[feature]; !isSettled {
		path := filepath.Join(s.run, feature)
		// A link is created atomically with its target, and only the first attempt succeeds.
		_ = os.Symlink(fmt.Sprint(observed), path)
		first, err := os.Readlink(path)
		must(err)
		if s.design == nil {
			s.design = map[string]bool{}
		}
		s.design[feature] = first == "true"
	}
	return s.design[feature]
}

func (s *server) hasSavedSnapshot() bool {
	field := findField(s.raft, "persister")
	if !field.IsValid() {
		return false
	}
	persister, ok := field.Interface().(interface{ SnapshotSize() int })
	return ok && persister.SnapshotSize() > 0
}

// roleName translates the value of a solution's role field to "Follower", "Candidate", or "Leader".
// Every server starts as a follower and must be a candidate before it can be leader, so the first
// three distinct values appear in that order. Any other value is returned as a string. A Boolean
// field tells only whether the server is the leader, so false is returned as "".
func roleName(field reflect.Value) string {
	if field.Kind() == reflect.Bool {
		if field.Bool() {
			return "Leader"
		}
		return ""
	}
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

// encodeEntries converts log entries to the trace format. A no-op is an ordinary command there,
// because solutions mark it with any value and append it at any time.
func encodeEntries(slice reflect.Value) []Object {
	list := []Object{}
	for i := 0; i < slice.Len(); i++ {
		entry := Object{"term": number(slice.Index(i), "entry.term")}
		if value := findField(slice.Index(i), "entry.value"); value.IsValid() {
			entry["value"] = Command([]byte(commandText(value)))
		} else {
			warnOnce("cannot find the field for entry.value in %v, so it is not checked; %s", slice.Type().Elem(), addName)
		}
		if entry["term"] != int64(0) { // skip the dummy entry
			list = append(list, entry)
		}
	}
	return list
}

// commandText identifies a command by the parts that gob sends to the followers. Gob follows
// pointers, omits unexported fields, and does not tell nil from an empty slice or a pointer to 0.
func commandText(v reflect.Value) string {
	if v.IsValid() && v.Kind() != reflect.Ptr && v.Kind() != reflect.Interface {
		pointer := reflect.New(v.Type())
		pointer.Elem().Set(v)
		switch custom := pointer.Interface().(type) {
		case gob.GobEncoder:
			return fmt.Sprint(custom.GobEncode())
		case encoding.BinaryMarshaler:
			return fmt.Sprint(custom.MarshalBinary())
		}
	}
	var parts []string
	switch v.Kind() {
	case reflect.Invalid:
		return "<nil>"
	case reflect.Ptr, reflect.Interface:
		return commandText(v.Elem())
	case reflect.String:
		return fmt.Sprintf("%q", v.String())
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return fmt.Sprintf("%q", v)
		}
		for i := 0; i < v.Len(); i++ {
			parts = append(parts, commandText(v.Index(i)))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case reflect.Map:
		for entries := v.MapRange(); entries.Next(); {
			parts = append(parts, commandText(entries.Key())+":"+commandText(entries.Value()))
		}
		sort.Strings(parts)
		return "map[" + strings.Join(parts, " ") + "]"
	case reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			field := v.Field(i)
			if !field.CanInterface() || field.Kind() == reflect.Chan || field.Kind() == reflect.Func {
				continue
			}
			if field.Kind() == reflect.Ptr && field.IsNil() && field.Type().Elem().Kind() != reflect.Struct {
				field = reflect.Zero(field.Type().Elem())
			}
			parts = append(parts, commandText(field))
		}
		return v.Type().Name() + "{" + strings.Join(parts, " ") + "}"
	}
	return fmt.Sprintf("%#v", v)
}

// Messages.

// newEntries returns the entries of an AppendEntries request that come after prevLogIndex. If
// entries carry their own indexes, a request can also repeat earlier ones.
func newEntries(args reflect.Value) reflect.Value {
	entries, previous := mustFindField(args, "entries"), intValue(mustFindField(args, "prevLogIndex"))
	for entries.Len() > 0 {
		if index := findField(entries.Index(0), "entry.index"); !index.IsValid() || intValue(index) > previous {
			break
		}
		entries = entries.Slice(1, entries.Len())
	}
	return entries
}

// rpcKind returns "RequestVote", "AppendEntries", or "InstallSnapshot" if method names one of these
// RPCs. It returns "" for any other method, including pre-votes.
func rpcKind(method string) string {
	for _, kind := range []string{"RequestVote", "AppendEntries", "InstallSnapshot"} {
		for _, name := range strings.Fields(fieldNames[kind]) {
			if strings.Contains(normalize(method), normalize(name)) && !strings.Contains(method, "Pre") {
				return kind
			}
		}
	}
	return ""
}

// encodeMessage converts an RPC's arguments or reply to a message of the given type, without its
// source and destination. It also returns the fields that it does not know, and warns about them
// and about missing fields.
func encodeMessage(messageType string, content reflect.Value) (encoded, unknown Object) {
	content = reflect.Indirect(content)
	encoded, unknown = Object{"type": messageType}, Object{}
	isKnown := map[int]bool{}
	for _, name := range append([]string{"source"}, messageFields[messageType]...) {
		if path := fieldPath(content.Type(), name); path != nil {
			isKnown[path[0]] = true
		}
	}
	for _, name := range messageFields[messageType] {
		if field := findField(content, name); !field.IsValid() {
			warnOnce("cannot find the field for %s in %v, so it is not checked; %s", name, content.Type(), addName)
		} else if name == "entries" {
			encoded[name] = encodeEntries(newEntries(content))
		} else if name == "voteGranted" || name == "success" {
			encoded[name] = fmt.Sprint(field) == "true" || fmt.Sprint(field) == "1"
		} else {
			encoded[name] = larger(intValue(field), 0)
		}
	}
	unchecked := normalize(" " + fieldNames["unchecked"] + " ")
	for i := 0; i < content.NumField(); i++ {
		if field := content.Type().Field(i); !isKnown[i] && !strings.Contains(unchecked, " "+normalize(field.Name)+" ") {
			warnOnce("%v.%s is unknown, so it is not checked; %s", content.Type(), field.Name, addName)
			unknown[field.Name] = Command([]byte(fmt.Sprint(content.Field(i))))
		}
	}
	return encoded, unknown
}

// Reflection helpers.

type fieldKey struct {
	in   reflect.Type
	name string
}

// findField returns the field that fieldNames lists for name, or the zero Value if the struct has
// no such field.
func findField(in reflect.Value, name string) reflect.Value {
	var field reflect.Value
	for _, i := range fieldPath(in.Type(), name) {
		if in = reflect.Indirect(in); !in.IsValid() {
			return in
		}
		field = in.Field(i)
		if field.CanAddr() {
			// Package reflect refuses to copy unexported fields, so access the field by its address.
			field = reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
		}
		in = field
	}
	return field
}

// fieldPath returns the cached result of searchField.
func fieldPath(in reflect.Type, name string) []int {
	path, cached := fieldPaths.Load(fieldKey{in, name})
	if !cached {
		path = searchField(in, name)
		fieldPaths.Store(fieldKey{in, name}, path)
	}
	return path.([]int)
}

// searchField returns the indexes that lead to a field, or nil if there is none. It tries the
// struct's own fields, then those of its nested structs, and then a slice of any name.
func searchField(in reflect.Type, name string) []int {
	if in = pointee(in); in.Kind() != reflect.Struct {
		return nil
	}
	if i := ownField(in, name, ""); i >= 0 {
		return []int{i}
	}
	// An ApplyMsg that waits for delivery has fields such as SnapshotIndex, but is not state.
	isPart := func(t reflect.Type) bool {
		return t.Kind() == reflect.Struct && t.PkgPath() == in.PkgPath() && t.Name() != "ApplyMsg"
	}
	for i := 0; i < in.NumField(); i++ {
		if inner := pointee(in.Field(i).Type); isPart(inner) {
			if j := ownField(inner, name, in.Field(i).Name); j >= 0 {
				return []int{i, j}
			}
		}
	}
	for i := 0; i < in.NumField(); i++ {
		t := in.Field(i).Type
		if holdsStructsFor(t, name) {
			return []int{i}
		}
		for j := 0; isPart(pointee(t)) && j < pointee(t).NumField(); j++ {
			if holdsStructsFor(pointee(t).Field(j).Type, name) {
				return []int{i, j}
			}
		}
	}
	return nil
}

// ownField returns the index of the struct's field for name, or -1. The name of the field that holds
// the struct may be part of that name, so Snapshot.Index matches "snapshotIndex".
func ownField(in reflect.Type, name, outer string) int {
	for _, prefix := range append([]string{""}, strings.Fields(prefixes)...) {
		for _, alias := range strings.Fields(fieldNames[name]) {
			for i := 0; i < in.NumField(); i++ {
				field, wanted := in.Field(i), normalize(prefix+alias)
				matches := normalize(field.Name) == wanted || normalize(outer+field.Name) == wanted
				if matches && canHold(field.Type, name) {
					return i
				}
			}
		}
	}
	return -1
}

// holdsStructsFor reports whether the elements of t show that it is the log or holds matchIndex.
func holdsStructsFor(t reflect.Type, name string) bool {
	has := func(field string) bool { return fieldPath(t.Elem(), field) != nil }
	switch name {
	case "log", "entries":
		return t.Kind() == reflect.Slice && has("entry.term") && has("entry.value")
	case "matchIndex":
		return isPerPeer(t) && has("peer.matchIndex")
	}
	return false
}

func isPerPeer(t reflect.Type) bool {
	return t.Kind() == reflect.Slice || t.Kind() == reflect.Map && t.Key().ConvertibleTo(int64Type)
}

// canHold reports whether a field of type t can be the one that the paper calls name.
func canHold(t reflect.Type, name string) bool {
	switch kind := pointee(t).Kind(); name {
	case "persister", "entry.value":
		return true
	case "peers", "log", "entries":
		return t.Kind() == reflect.Slice
	case "matchIndex":
		return isPerPeer(t) && t.Elem().ConvertibleTo(int64Type)
	case "role", "voteGranted", "success":
		return kind == reflect.Bool || kind == reflect.String || t.ConvertibleTo(int64Type)
	default:
		return pointee(t).ConvertibleTo(int64Type)
	}
}

var int64Type = reflect.TypeOf(int64(0))

func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Ptr {
		return t.Elem()
	}
	return t
}

var abbreviations = strings.NewReplacer("_", "", "idx", "index")

func normalize(name string) string { return abbreviations.Replace(strings.ToLower(name)) }

// mustFindField is like findField, but exits the program if the field does not exist.
func mustFindField(in reflect.Value, name string) reflect.Value {
	field := findField(in, name)
	if !field.IsValid() {
		must(fmt.Errorf("cannot find the field for %s in %v; %s", name, in.Type(), addName))
	}
	return field
}

// number returns a term or index, replacing a negative placeholder such as -1 with 0.
func number(in reflect.Value, name string) int64 {
	return larger(intValue(mustFindField(in, name)), 0)
}

// intValue returns the value of an integer or a pointer to an integer, or -1 for a nil pointer.
func intValue(v reflect.Value) int64 {
	if v.Kind() == reflect.Ptr && v.IsNil() {
		return -1
	}
	return reflect.Indirect(v).Convert(int64Type).Int()
}

func larger(a, b int64) int64 {
	if a > b {
		return a
	}
	return b
}
