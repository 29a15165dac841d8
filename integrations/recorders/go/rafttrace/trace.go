// Writes the steps of Raft servers for `raft-conformance check`, and tells a test the verdict: docs/RecorderGo.md.
//
// RAFT_TRACE names the folder of a run, in which each server has a file. Without it nothing is recorded.
// The labs use this file too, so it keeps to the language of Go 1.15.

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
	"sync"
	"unicode/utf8"
)

// Object is a header, a line, or a part of one, as docs/TraceFormat.md has them.
type Object = map[string]interface{}

// Recorder writes the file of one server, from its start to its crash. A nil Recorder does nothing.
type Recorder struct {
	server    string
	restarted bool

	mu   sync.Mutex
	file *os.File // nil once closed
	kept bytes.Buffer
}

// The folder of the present test. It is in the environment for servers that are processes of their own.
const runVariable = "RAFT_TRACE_RUN"

var (
	recorders sync.Map // those that are open, by path
	unfitting = regexp.MustCompile(`[^\w.-]`)
)

// On reports whether anything is recorded.
func On() bool { return os.Getenv("RAFT_TRACE") != "" }

// Open begins the file of a server, or goes on in it after a restart. It returns nil without RAFT_TRACE, and ends the
// program if the file cannot be written. servers are all, also those that join later; header has further fields.
func Open(server string, servers []string, header Object) *Recorder {
	if !On() {
		return nil
	}
	path := pathOf(server)
	closeFile(path)
	must(os.MkdirAll(filepath.Dir(path), 0o777))
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
	must(err)
	// A server that was killed may have left half a line.
	before, err := os.ReadFile(path)
	must(err)
	whole := bytes.LastIndexByte(before, '\n') + 1
	must(os.Truncate(path, int64(whole)))
	r := &Recorder{server: server, restarted: whole > 0, file: file}
	recorders.Store(path, r)
	if !r.restarted {
		r.keep(with(Object{"format": "raft-trace", "version": 1, "servers": servers}, header))
		r.Flush()
	}
	return r
}

// Restarted reports whether the server ran before in this run, and so owes a line with the action Restart.
func (r *Recorder) Restarted() bool { return r != nil && r.restarted }

// Record keeps the line of a step until Flush. Call it under the lock that guards the server's state, so that lines are
// in the order of steps.
func (r *Recorder) Record(line Object) {
	if r != nil {
		r.keep(with(Object{"server": r.server}, line))
	}
}

// Flush writes what was kept. Call it when the state is on disk, before messages leave.
func (r *Recorder) Flush() {
	r.whileOpen(func() {
		_, err := r.kept.WriteTo(r.file)
		must(err)
	})
}

// Close ends the recording as a crash would: what was not flushed is lost.
func (r *Recorder) Close() {
	r.whileOpen(func() {
		must(r.file.Close())
		r.file = nil
	})
}

// Command is the value of an entry in a trace: a short text as it is, anything else by its hash.
func Command(data []byte) string {
	if len(data) <= 64 && utf8.Valid(data) {
		return string(data)
	}
	return fmt.Sprintf("%.12x", sha256.Sum256(data))
}

func (r *Recorder) keep(line Object) {
	r.whileOpen(func() { must(json.NewEncoder(&r.kept).Encode(line)) })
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

func pathOf(server string) string {
	folder := os.Getenv(runVariable)
	if folder == "" {
		folder = os.Getenv("RAFT_TRACE")
	}
	return filepath.Join(folder, unfitting.ReplaceAllString(server, "_")+".ndjson")
}

func with(object, more Object) Object {
	for key, value := range more {
		object[key] = value
	}
	return object
}

func must(err error) {
	if err != nil {
		log.Fatalf("RAFT_TRACE: %v", err)
	}
}

// ---- The verdict in `go test`

// Test is what is needed of a *testing.T.
type Test interface {
	Name() string
	Helper()
	Cleanup(func())
	Setenv(key, value string)
	Logf(format string, args ...interface{})
	Errorf(format string, args ...interface{})
}

// Check records a test in a new folder below RAFT_TRACE, and fails it at its end unless the run conforms. Call it
// before the first server starts, and stop them all before the test ends. flags are those of `raft-conformance check`.
func Check(t Test, flags ...string) {
	t.Helper()
	if !On() {
		t.Logf("not compared with the paper, since RAFT_TRACE is not set")
		return
	}
	run := newRun(t.Name())
	t.Setenv(runVariable, run)
	t.Cleanup(func() {
		t.Helper()
		Judge(t, run, flags...)
	})
}

// Judge fails a test, with the explanation, unless the run in a folder conforms.
func Judge(t Test, run string, flags ...string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(run, "*.ndjson"))
	if len(files) == 0 {
		t.Errorf("no server has recorded anything in %s", run)
		return
	}
	for _, file := range files {
		closeFile(file)
	}
	check := exec.Command(checker(), "check", "--one-run")
	check.Args = append(append(check.Args, flags...), files...)
	report, err := check.CombinedOutput()
	if err == nil {
		t.Logf("%s", bytes.SplitN(report, []byte("\n"), 2)[0])
	} else if len(report) > 0 {
		t.Errorf("%s", report)
	} else {
		t.Errorf("%s is not checked: %v; install raft-conformance, or name the program in RAFT_CONFORMANCE", run, err)
	}
}

// The program that RAFT_CONFORMANCE names, or that npm has installed in a folder above, or that is on the PATH.
func checker() string {
	if named := os.Getenv("RAFT_CONFORMANCE"); named != "" {
		return named
	}
	for folder, _ := os.Getwd(); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if found, err := exec.LookPath(filepath.Join(folder, "node_modules", ".bin", "raft-conformance")); err == nil {
			return found
		}
	}
	return "raft-conformance"
}

// Makes a folder that no earlier run of the test has.
func newRun(test string) string {
	folder := os.Getenv("RAFT_TRACE")
	must(os.MkdirAll(folder, 0o777))
	for n := 1; ; n++ {
		run := filepath.Join(folder, fmt.Sprintf("%s-%d", unfitting.ReplaceAllString(test, "_"), n))
		if err := os.Mkdir(run, 0o777); !os.IsExist(err) {
			must(err)
			return run
		}
	}
}
