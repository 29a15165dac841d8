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
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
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
	r.whileOpen(func() { must(json.NewEncoder(&r.buf).Encode(line)) })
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
