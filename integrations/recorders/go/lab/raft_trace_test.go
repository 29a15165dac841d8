// This file runs `raft-conformance check` on the traces that the lab's tests recorded. It is in the
// external test package because Go runs that package's tests after those of package raft.

package raft_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"lab/labrpc"
)

// TestMain adds TestConformance to the -run pattern, so that the selected tests are always checked.
func TestMain(m *testing.M) {
	flag.Parse()
	if pattern := flag.Lookup("test.run").Value; labrpc.On() && pattern.String() != "" {
		_ = pattern.Set(pattern.String() + "|^TestConformance$")
	}
	os.Exit(m.Run())
}

// TestConformance checks the trace of each test that has run, in one subtest per trace.
func TestConformance(t *testing.T) {
	if !labrpc.On() {
		t.Skip("RAFT_TRACE is not set")
	}
	if len(labrpc.Runs) == 0 {
		t.Fatal("there are no traces to check; run at least one Raft test before TestConformance")
	}
	for _, run := range labrpc.Runs {
		t.Run(filepath.Base(run), func(t *testing.T) { labrpc.CheckRun(t, run) })
	}
	labrpc.Runs = nil
}
