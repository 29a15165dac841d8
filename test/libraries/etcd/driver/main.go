// Package driver runs a cluster of etcd's Raft in one process, with a schedule that a seed decides,
// and with the recorder that `init --recorder etcd` puts beside it.
package driver

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
)

// Main runs a cluster as the command line says, and prints a checksum of the course that it took; or it does
// what it is asked for.
func Main(library Library) {
	servers := flag.Int("servers", 3, "how many servers")
	steps := flag.Int("steps", 2000, "how many steps the servers take")
	seed := flag.Uint64("seed", 1, "what decides the schedule")
	named := flag.String("options", "", "which options to use, by their names in docs/Options.md, with commas")
	adapter := flag.Bool("adapter", false, "do what is asked on standard input, for raft-conformance replay --adapter")
	flag.Parse()
	if *adapter {
		check(adapt(library, os.Stdin, os.Stdout))
		return
	}
	options := strings.FieldsFunc(*named, func(r rune) bool { return r == ',' })
	for _, option := range options {
		if !slices.Contains(library.Options, option) {
			fmt.Fprintf(os.Stderr, "version %s does not run with the option %s, expected one of %q\n", library.Version, option, library.Options)
			os.Exit(2)
		}
	}
	fmt.Printf("%08x\n", run(library, *servers, *steps, *seed, options))
}
