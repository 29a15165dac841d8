// Package adapter connects a lab solution to raft-conformance fuzz.
package adapter

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"testing"

	"raftconformance/lab/cluster"
	"raftconformance/lab/layout"
)

type object = map[string]any

// output is file descriptor 3, because solutions print to standard output.
var output = json.NewEncoder(os.NewFile(3, "responses"))

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}

// exitWith writes the last line of output.
func exitWith(line any) {
	check(output.Encode(line))
	os.Exit(0)
}

// Main runs one of two commands, and exits.
//
//	identify FILE  writes the solution's layout to FILE, and its description to the output
//	serve FILE     serves the adapter protocol with that layout
//
// Both write a last line with "bug" to the output if they find one.
func Main(solution cluster.Solution) {
	command, file := os.Args[1], os.Args[2]
	// With one core, the goroutines of a step run in the same order every time.
	runtime.GOMAXPROCS(1)
	run := func(t *testing.T) {
		host := &cluster.Host{Solution: solution, T: t}
		host.Abort = func(bug cluster.Bug) { exitWith(object{"bug": bug}) }
		host.Refuse = func(why string) {
			if command == "identify" {
				exitWith(object{"unsupported": why})
			}
			// This response is not a finding, and ends fuzz with exit code 2.
			exitWith("MISUSE: " + why + ".")
		}
		go host.Watch()
		if command == "identify" {
			identify(host, file)
			exitWith(object{"isComplete": true})
		}
		serve(host, readLayout(file))
		os.Exit(0)
	}
	// synctest needs a *testing.T, which only the testing package can create.
	matchAll := func(string, string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "Adapter", F: run}}, nil, nil)
}

func identify(host *cluster.Host, file string) {
	save := func(l *layout.Layout) {
		text, err := json.MarshalIndent(l, "", " ")
		check(err)
		check(os.WriteFile(file, text, 0o666))
		description := object{"parts": l.Parts, "unidentified": l.Unidentified()}
		if l.Unreached != "" {
			description["unreached"] = l.Unreached
		}
		if l.UsesPreVote {
			host.Refuse("the solution holds pre-votes, which --lab does not support")
		}
		check(output.Encode(description))
	}
	save(&layout.Layout{Parts: []string{"elections"}})
	layout.Identify(host, save)
}

func readLayout(file string) *layout.Layout {
	text, err := os.ReadFile(file)
	check(err)
	var l layout.Layout
	check(json.Unmarshal(text, &l))
	return &l
}
