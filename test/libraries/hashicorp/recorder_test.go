package hashicorp

// What the general recorder, on which that of the library builds, does where no cluster goes.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raft-conformance/peers/hashicorp/rafttrace"
)

func TestRecorderIsOffWithoutAFolder(t *testing.T) {
	t.Setenv("RAFT_TRACE", "")
	trace := rafttrace.Open("a", []string{"a"}, nil)
	trace.Record(rafttrace.Object{"action": "Timeout"})
	trace.Flush()
	if trace != nil || trace.Restarted() {
		t.Error("it is on")
	}
}

func TestRecorderLosesInACrashWhatWasNotWrittenWhole(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("RAFT_TRACE", folder)
	file := filepath.Join(folder, "a_1.ndjson")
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
		t.Errorf("restarted: %v, with the file\n%s", trace.Restarted(), text)
	}
}

type judged struct {
	*testing.T
	failure string
}

func (j *judged) Errorf(format string, args ...any) { j.failure = fmt.Sprintf(format, args...) }

func TestRecorderFailsATestThatCannotBeJudged(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("RAFT_TRACE", folder)
	t.Setenv("RAFT_CONFORMANCE", filepath.Join(folder, "missing"))
	failsWith := func(expected string) {
		test := &judged{T: t}
		if rafttrace.Judge(test, folder); !strings.Contains(test.failure, expected) {
			t.Errorf("it says %q, expected %q", test.failure, expected)
		}
	}
	failsWith("no server has recorded anything")
	rafttrace.Open("a", []string{"a"}, nil)
	failsWith("install raft-conformance")
}
