// Package driver runs a cluster of etcd Raft nodes in one process, on a random schedule determined
// by a seed. It records the nodes with the recorder that `init --recorder etcd` installs.
package driver

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
)

// Main parses the command line, runs a cluster, and prints a checksum of the messages sent. With
// -adapter, it serves the adapter protocol on standard input and output instead.
//
// Besides Raft options and the fields of Settings, -options accepts Learners (membership changes
// include learners), EarlyCrashes (servers also crash before they persist a step), and
// FilePerServer (for -trace-log).
func Main(library Library) {
	servers := flag.Int("servers", 3, "number of servers")
	steps := flag.Int("steps", 2000, "total number of steps to run")
	seed := flag.Uint64("seed", 1, "random seed for the schedule")
	optionList := flag.String("options", "", "comma-separated options to enable (see docs/reference/options.md)")
	adapter := flag.Bool("adapter", false, "run as an adapter for raft-conformance fuzz")
	traceLog := flag.String("trace-log", "", "directory for the library's own trace events; requires the with_tla build tag")
	flag.Parse()
	if *adapter {
		check(serveAdapter(library, os.Stdin, os.Stdout))
		return
	}
	options := strings.FieldsFunc(*optionList, func(r rune) bool { return r == ',' })
	for _, option := range options {
		if !slices.Contains(library.Options, option) {
			fmt.Fprintf(os.Stderr, "the driver for version %s does not support the option %s; expected one of %q\n", library.Version, option, library.Options)
			os.Exit(2)
		}
	}
	log := newTraceLog(*traceLog, slices.Contains(options, "FilePerServer"))
	fmt.Printf("%08x\n", run(library, *servers, *steps, *seed, options, log))
}
