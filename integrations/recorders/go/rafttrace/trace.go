// This file writes Raft traces for `raft-conformance check` and runs the checker from Go tests. See
// docs/check/instrument.md.
//
// Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each server
// writes its own trace file in that directory.
//
// The course labs also use this file, so it must not use language features newer than Go 1.15.

package rafttrace

import (
	"bytes"
	"crypto/sha256"
	"encoding"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"sort"
	"strings"
	"sync"
	"unicode/utf8"
)

// Object is a JSON object in a trace: the header, a line, or a nested value. See
// docs/reference/trace-format.md.
type Object = map[string]interface{}

// Recorder writes one server's trace file, from the server's start until it stops or crashes. It is
// safe for concurrent use. The methods of a nil Recorder do nothing.
type Recorder struct {
	server   string
	lastLine []byte // the last line before the restart, which is empty on the first start

	mu   sync.Mutex
	file *os.File // nil after Close
	buf  bytes.Buffer
}

// runVariable names the environment variable that holds the current test's trace directory. Using
// the environment lets servers that run as child processes find the directory.
const runVariable = "RAFT_TRACE_RUN"

var (
	recorders       sync.Map // path -> open *Recorder
	unsafeFileChars = regexp.MustCompile(`[^\w.-]`)
	unsafeIDChars   = regexp.MustCompile(`[^[:alnum:][:^ascii:].:-]`)
)

// On reports whether recording is enabled, that is, whether RAFT_TRACE is set.
func On() bool { return os.Getenv("RAFT_TRACE") != "" }

// Open creates a server's trace file, or reopens it for appending after a restart. servers must
// list every server in the run, including those that join later. header contains additional header
// fields and may be nil.
//
// Open returns nil if RAFT_TRACE is not set. It exits the program if the file cannot be written.
func Open(server string, servers []string, header Object) *Recorder {
	return OpenIn(currentRun(), server, servers, header)
}

// OpenIn is like Open, but writes to run, a directory from NewRun. Use it in parallel tests.
func OpenIn(run, server string, servers []string, header Object) *Recorder {
	if !On() {
		return nil
	}
	path := tracePath(run, server)
	closeFile(path)
	must(os.MkdirAll(filepath.Dir(path), 0o777))
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
	must(err)
	// Remove the partial line that a killed server may have left at the end of the file.
	existing, err := os.ReadFile(path)
	must(err)
	complete := bytes.LastIndexByte(existing, '\n') + 1
	must(os.Truncate(path, int64(complete)))
	lines := bytes.TrimSuffix(existing[:complete], []byte("\n"))
	r := &Recorder{server: server, file: file}
	r.lastLine = append(r.lastLine, lines[bytes.LastIndexByte(lines, '\n')+1:]...)
	recorders.Store(path, r)
	if !r.Restarted() {
		r.buffer(with(Object{"format": "raft-trace", "version": 1, "servers": servers}, header))
		r.Flush()
	}
	return r
}

// Restarted reports whether the server has already run in this trace. If so, the caller must record
// a line with the Restart action first.
func (r *Recorder) Restarted() bool { return r != nil && len(r.lastLine) > 0 }

// Record buffers the trace line for one step until Flush is called. Call Record while holding the
// lock that guards the server's state, so that the lines are in the same order as the steps.
//
// Record exits the program if JSON cannot identify a value, such as NaN or a response with
// unexported fields. The trace then fails the check.
func (r *Recorder) Record(line Object) {
	if r != nil {
		r.buffer(with(Object{"server": r.server}, line))
	}
}

// Flush writes the buffered lines to the trace file. Call it after persisting the server's state
// and before sending any messages.
func (r *Recorder) Flush() {
	r.whileOpen(func() {
		_, err := r.buf.WriteTo(r.file)
		must(err)
	})
}

// Close closes the trace file. Lines that have not been flushed are discarded, as in a crash.
func (r *Recorder) Close() {
	r.whileOpen(func() {
		must(r.file.Close())
		r.file = nil
	})
}

// Command returns the string that represents a log entry's data in a trace. Valid UTF-8 of up to 64
// bytes is returned unchanged. Any other data is represented by a truncated SHA-256 hash.
func Command(data []byte) string {
	if len(data) <= 64 && utf8.Valid(data) {
		return string(data)
	}
	return fmt.Sprintf("%.12x", sha256.Sum256(data))
}

func (r *Recorder) buffer(line Object) {
	r.whileOpen(func() {
		text, err := toJSON(reflect.ValueOf(line), "line", 0)
		if err != nil {
			// A test may restart the program, and a trace that only lacks this line could pass.
			fmt.Fprintf(r.file, "{\"recorderError\":%s}\n", quoteJSON(err.Error()))
			must(fmt.Errorf("cannot record a line: %w", err))
		}
		r.buf.WriteString(text + "\n")
	})
}

func (r *Recorder) whileOpen(do func()) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file != nil {
		do()
	}
}

func closeFile(path string) {
	if r, isOpen := recorders.LoadAndDelete(path); isOpen {
		r.(*Recorder).Close()
	}
}

func currentRun() string {
	if run := os.Getenv(runVariable); run != "" {
		return run
	}
	return os.Getenv("RAFT_TRACE")
}

// tracePath returns a distinct path for each ID, by percent-encoding punctuation other than a colon.
func tracePath(run, server string) string {
	name := unsafeIDChars.ReplaceAllStringFunc(server, func(c string) string { return fmt.Sprintf("%%%02x", c[0]) })
	return filepath.Join(run, strings.ReplaceAll(name, ":", "_")+".ndjson")
}

func with(object, extra Object) Object {
	for key, value := range extra {
		object[key] = value
	}
	return object
}

func must(err error) {
	if err != nil {
		log.Fatalf("RAFT_TRACE: %v", err)
	}
}

// Values.

// maxValueDepth ends the encoding of a value that contains itself.
const maxValueDepth = 1000

// valuePaths matches the parts of a line that hold the state machine's own values.
var valuePaths = regexp.MustCompile(`^line\.(applied|results|reads)`)

// toJSON returns JSON that identifies a value, whose keys in its line are path. It follows
// encoding/json, except that it keeps invalid UTF-8, writes bytes and errors as text, and writes a
// nil map or slice as an empty one. A nil []byte is null, because it stands for a missing value.
func toJSON(v reflect.Value, path string, depth int) (string, error) {
	kind := v.Kind()
	isBytes := kind == reflect.Slice && v.Type().Elem() == reflect.TypeOf(byte(0))
	isReference := kind == reflect.Ptr || kind == reflect.Interface
	if !v.IsValid() || (isBytes || isReference) && v.IsNil() {
		return "null", nil
	}
	if depth > maxValueDepth {
		return "", fmt.Errorf("%.40s... is nested too deeply, expected a value without cycles", path)
	}
	if isReference {
		return toJSON(v.Elem(), path, depth+1)
	}
	// A pointer has the methods of both kinds of receiver.
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	switch value := pointer.Interface().(type) {
	case json.Marshaler, encoding.TextMarshaler, *json.Number:
		return standardJSON(value, path)
	case error:
		return quoteJSON(value.Error()), nil
	}
	switch kind {
	case reflect.String:
		return quoteJSON(v.String()), nil
	case reflect.Map, reflect.Struct:
		return objectJSON(v, path, depth+1)
	case reflect.Slice, reflect.Array:
		if isBytes {
			return quoteJSON(string(v.Bytes())), nil
		}
		items := make([]string, v.Len())
		for k := range items {
			var err error
			if items[k], err = toJSON(v.Index(k), path, depth+1); err != nil {
				return "", err
			}
		}
		return "[" + strings.Join(items, ",") + "]", nil
	case reflect.Float32, reflect.Float64:
		// The shortest digits of a large float are those of another integer. Adding 0 turns -0 into 0.
		if math.Mod(v.Float(), 1) == 0 {
			return fmt.Sprintf("%.0f", v.Float()+0), nil
		}
	}
	return standardJSON(v.Interface(), path)
}

func standardJSON(value interface{}, path string) (string, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return string(text), nil
}

// objectJSON returns a map or a struct as an object with sorted keys.
func objectJSON(v reflect.Value, path string, depth int) (string, error) {
	keys, values, err := jsonMembers(v, path)
	if err != nil {
		return "", err
	}
	members, seen := make([]string, len(keys)), map[string]bool{}
	for k, key := range keys {
		name, err := toJSON(key, path, depth)
		if err != nil {
			return "", err
		}
		if name[0] != '"' {
			name = quoteJSON(name)
		}
		if seen[name] {
			return "", fmt.Errorf("%s has two keys that are written as %s", path, name)
		}
		text, err := toJSON(values[k], path+"."+name[1:len(name)-1], depth)
		if err != nil {
			return "", err
		}
		members[k], seen[name] = name+":"+text, true
	}
	sort.Strings(members)
	return "{" + strings.Join(members, ",") + "}", nil
}

// jsonMembers returns the entries of a map, or the fields of a struct as their json tags name them.
func jsonMembers(v reflect.Value, path string) (keys, values []reflect.Value, err error) {
	if v.Kind() == reflect.Map {
		for entries := v.MapRange(); entries.Next(); {
			keys, values = append(keys, entries.Key()), append(values, entries.Value())
		}
		return keys, values, nil
	}
	for k := 0; k < v.NumField(); k++ {
		field, value := v.Type().Field(k), v.Field(k)
		tag := field.Tag.Get("json")
		name := strings.Split(tag, ",")[0]
		has := func(option string) bool { return strings.Contains(tag+",", ","+option+",") }
		isEmpty := value.IsZero() && value.Kind() != reflect.Struct ||
			(value.Kind() == reflect.Slice || value.Kind() == reflect.Map) && value.Len() == 0
		content := reflect.Indirect(value)
		isEmbedded := field.Anonymous && name == ""
		switch {
		case tag == "-", has("omitempty") && isEmpty, has("omitzero") && value.IsZero(), isEmbedded && !content.IsValid():
			continue
		case isEmbedded && content.Kind() == reflect.Struct:
			innerKeys, innerValues, err := jsonMembers(content, path)
			if err != nil {
				return nil, nil, err
			}
			keys, values = append(keys, innerKeys...), append(values, innerValues...)
			continue
		case field.PkgPath != "":
			if !value.IsZero() && valuePaths.MatchString(path) {
				return nil, nil, fmt.Errorf("%s is a %v with the unexported field %s, expected plain data or a MarshalJSON method", path, v.Type(), field.Name)
			}
			continue
		case has("string") && content.IsValid() && content.Kind() <= reflect.Float64:
			text, err := standardJSON(value.Interface(), path)
			if err != nil {
				return nil, nil, err
			}
			value = reflect.ValueOf(strings.Trim(text, `"`))
		}
		if name == "" {
			name = field.Name
		}
		keys, values = append(keys, reflect.ValueOf(name)), append(values, value)
	}
	return keys, values, nil
}

// quoteJSON returns a JSON string. Each byte that is not valid UTF-8 becomes a lone surrogate, which
// no character uses, so different bytes stay different.
func quoteJSON(text string) string {
	quoted := []byte{'"'}
	for len(text) > 0 {
		c, size := utf8.DecodeRuneInString(text)
		if c == utf8.RuneError && size == 1 {
			quoted = append(quoted, fmt.Sprintf(`\udc%02x`, text[0])...)
		} else if c < ' ' || c == '"' || c == '\\' {
			quoted = append(quoted, fmt.Sprintf(`\u%04x`, c)...)
		} else {
			quoted = append(quoted, text[:size]...)
		}
		text = text[size:]
	}
	return string(append(quoted, '"'))
}

// Integration with `go test`.

// Test is the subset of *testing.T that Check and CheckRun use.
type Test interface {
	Name() string
	Helper()
	Cleanup(func())
	Setenv(key, value string)
	Logf(format string, args ...interface{})
	Errorf(format string, args ...interface{})
}

// Check records a test in a new subdirectory of RAFT_TRACE. When the test ends, Check runs the
// checker and fails the test unless the check passes. flags are passed to `raft-conformance
// check`.
//
// Call Check before starting the first server, and stop all servers before the test ends. If
// RAFT_TRACE is not set, Check only logs a message. A parallel test must use NewRun, OpenIn, and
// CheckRun instead.
func Check(t Test, flags ...string) {
	t.Helper()
	run := NewRun(t.Name())
	if On() {
		t.Setenv(runVariable, run)
	}
	t.Cleanup(func() {
		t.Helper()
		CheckRun(t, run, flags...)
	})
}

// CheckRun runs `raft-conformance check` on the trace files in run, a directory. If the trace does
// not conform, CheckRun fails the test with the checker's report. It also fails the test if there
// are no trace files or the checker cannot be started. If RAFT_TRACE is not set, CheckRun only logs
// a message.
//
// The RAFT_CHECK_FLAGS environment variable may hold further flags, such as "--accept NAME".
func CheckRun(t Test, run string, flags ...string) {
	t.Helper()
	if !On() {
		t.Logf("skipping the Raft conformance check because RAFT_TRACE is not set")
		return
	}
	files, _ := filepath.Glob(filepath.Join(run, "*.ndjson"))
	if len(files) == 0 {
		t.Errorf("no trace files found in %s", run)
		return
	}
	for _, file := range files {
		closeFile(file)
	}
	check := exec.Command(checkerPath(), "check", "--one-run")
	check.Args = append(append(check.Args, flags...), strings.Fields(os.Getenv("RAFT_CHECK_FLAGS"))...)
	check.Args = append(check.Args, files...)
	report, err := check.CombinedOutput()
	if err == nil {
		t.Logf("%s", bytes.SplitN(report, []byte("\n"), 2)[0])
	} else if len(report) > 0 {
		t.Errorf("%sTo pass flags such as --accept to the checker, set RAFT_CHECK_FLAGS.", report)
	} else {
		t.Errorf("cannot check %s: %v; install raft-conformance or set RAFT_CONFORMANCE to its path", run, err)
	}
}

// checkerPath returns the checker executable. It tries RAFT_CONFORMANCE first, then node_modules in
// the working directory and its ancestors, and finally falls back to the PATH.
func checkerPath() string {
	if path := os.Getenv("RAFT_CONFORMANCE"); path != "" {
		return path
	}
	for dir, _ := os.Getwd(); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if found, err := exec.LookPath(filepath.Join(dir, "node_modules", ".bin", "raft-conformance")); err == nil {
			return found
		}
	}
	return "raft-conformance"
}

// NewRun creates and returns a trace directory for a test. The directory name ends in the first
// unused number, so the traces of earlier runs are kept. It returns "" if RAFT_TRACE is not set.
func NewRun(test string) string {
	if !On() {
		return ""
	}
	dir := os.Getenv("RAFT_TRACE")
	must(os.MkdirAll(dir, 0o777))
	for n := 1; ; n++ {
		run := filepath.Join(dir, fmt.Sprintf("%s-%d", unsafeFileChars.ReplaceAllString(test, "_"), n))
		if err := os.Mkdir(run, 0o777); !os.IsExist(err) {
			must(err)
			return run
		}
	}
}
