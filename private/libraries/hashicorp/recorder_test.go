package hashicorp

// These tests cover edge cases of the generic Go recorder that the cluster tests do not reach.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raft-conformance/libraries/hashicorp/rafttrace"
)

func TestRecorderIsDisabledWithoutRaftTrace(t *testing.T) {
	t.Setenv("RAFT_TRACE", "")
	trace := rafttrace.Open("a", []string{"a"}, nil)
	trace.Record(rafttrace.Object{"action": "Timeout"})
	trace.Flush()
	if trace != nil || trace.Restarted() {
		t.Error("expected a nil recorder when RAFT_TRACE is empty")
	}
}

func TestRecorderDiscardsPartialAndUnflushedLinesAfterCrash(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("RAFT_TRACE", dir)
	file := filepath.Join(dir, "a_1.ndjson")
	if err := os.WriteFile(file, []byte("header\n{\"ser"), 0o666); err != nil {
		t.Fatal(err)
	}
	crashed := rafttrace.Open("a:1", []string{"a:1"}, nil)
	crashed.Record(rafttrace.Object{"action": "Timeout"})
	trace := rafttrace.Open("a:1", []string{"a:1"}, nil)
	defer trace.Close()
	trace.Record(rafttrace.Object{"action": "Restart"})
	crashed.Flush()
	trace.Flush()
	const expected = "header\n" + `{"action":"Restart","server":"a:1"}` + "\n"
	if text, _ := os.ReadFile(file); string(text) != expected || !trace.Restarted() {
		t.Errorf("Restarted() = %v, want true; trace file:\n%s", trace.Restarted(), text)
	}
}

func TestRunsAtTheSameTimeHaveTheirOwnFiles(t *testing.T) {
	t.Setenv("RAFT_TRACE", t.TempDir())
	for _, run := range []string{rafttrace.NewRun("test"), rafttrace.NewRun("test")} {
		trace := rafttrace.OpenIn(run, "a", []string{"a"}, nil)
		defer trace.Close()
		if _, err := os.Stat(filepath.Join(run, "a.ndjson")); err != nil || trace.Restarted() {
			t.Errorf("expected a new trace file in %s (error: %v)", run, err)
		}
	}
}

type fakeTest struct {
	*testing.T
	failure string
}

func (j *fakeTest) Errorf(format string, args ...any) { j.failure = fmt.Sprintf(format, args...) }

func TestCheckRunFailsWithoutTracesOrChecker(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("RAFT_TRACE", dir)
	t.Setenv("RAFT_CONFORMANCE", filepath.Join(dir, "missing"))
	failsWith := func(expected string) {
		test := &fakeTest{T: t}
		if rafttrace.CheckRun(test, dir); !strings.Contains(test.failure, expected) {
			t.Errorf("failure message is %q, want it to contain %q", test.failure, expected)
		}
	}
	failsWith("no trace files found")
	rafttrace.Open("a", []string{"a"}, nil)
	failsWith("install raft-conformance")
}
