// Has `raft-conformance check` judge what the tests of the lab have recorded. It is in a package of its own since Go
// runs the tests of that one last.

package raft_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"lab/labrpc"
)

// Whichever tests -run chooses, they get their verdict.
func TestMain(m *testing.M) {
	flag.Parse()
	if chosen := flag.Lookup("test.run").Value; labrpc.On() && chosen.String() != "" {
		_ = chosen.Set(chosen.String() + "|^TestConformance$")
	}
	os.Exit(m.Run())
}

func TestConformance(t *testing.T) {
	if !labrpc.On() {
		t.Skip("RAFT_TRACE is not set")
	}
	if len(labrpc.Runs) == 0 {
		t.Fatal("no test has run before this one, so nothing is recorded")
	}
	for _, run := range labrpc.Runs {
		t.Run(filepath.Base(run), func(t *testing.T) { labrpc.Judge(t, run) })
	}
	labrpc.Runs = nil
}
