// This program runs the Raft test vectors against your implementation. See
// docs/check/test-vectors.md.
//
// Usage:
//
//	go run . FILE...
//
// You provide the function play. It takes a vector as JSON, applies the vector's input to a server,
// and returns the resulting state and messages as JSON.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
)

var options = []string{}                     // options that your implementation enables
var ignored = []string{"durable", "applied"} // fields to leave out of the comparison
var acceptResetOnDeniedVote = false          // whether denying a vote may reset the election timer

const reset = "electionTimerReset"

// The names that the summary lists.
var extraResets, missingOptions, unreported []string

type outcome struct {
	After              struct{ CurrentTerm int }
	Sent               []struct{ VoteGranted bool }
	ElectionTimerReset *bool
}

type testVector struct {
	ID, Why, Level  string
	Options, Unless []string
	Before          struct{ CurrentTerm int }
	Input           struct{ Action string }
	Expect          json.RawMessage
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func decode[T any](text []byte) (value T) {
	return *must(&value, json.Unmarshal(text, &value))
}

// differences describes each place where got differs from expected. Extra fields in got are
// allowed.
func differences(expected, got any, path string) (found []string) {
	gotFields, _ := got.(map[string]any)
	gotItems, _ := got.([]any)
	if fields, ok := expected.(map[string]any); ok {
		for key, part := range fields {
			if !slices.Contains(ignored, key) && key != reset {
				found = append(found, differences(part, gotFields[key], path+"/"+key)...)
			}
		}
	} else if items, ok := expected.([]any); ok && len(items) == len(gotItems) {
		for k, item := range items {
			found = append(found, differences(item, gotItems[k], fmt.Sprint(path, "/", k))...)
		}
	} else if !reflect.DeepEqual(expected, got) {
		found = append(found, fmt.Sprintf("%s: expected %v, got %v", path, expected, got))
	}
	return found
}

// timerFault describes a missing reset of the election timer, or a reset on a denied vote. It returns
// "" if there is neither.
func timerFault(vector testVector, result []byte) string {
	expect := decode[outcome](vector.Expect)
	expected, got := expect.ElectionTimerReset, decode[outcome](result).ElectionTimerReset
	if expected == nil || reflect.DeepEqual(expected, got) || slices.Contains(ignored, reset) {
		return ""
	}
	deniesVoteInSameTerm := strings.HasSuffix(vector.Input.Action, "VoteRequest") &&
		vector.Before.CurrentTerm == expect.After.CurrentTerm &&
		(len(expect.Sent) == 0 || !expect.Sent[0].VoteGranted)
	switch {
	case got == nil:
		unreported = append(unreported, reset)
	case *expected || deniesVoteInSameTerm && !acceptResetOnDeniedVote:
		return fmt.Sprintf("/%s: expected %v, got %v", reset, *expected, *got)
	default:
		extraResets = append(extraResets, vector.Input.Action)
	}
	return ""
}

func verdict(text []byte) string {
	vector := decode[testVector](text)
	has := func(option string) bool { return slices.Contains(options, option) }
	missing := slices.DeleteFunc(vector.Options, has)
	missingOptions = append(missingOptions, missing...)
	if len(missing) > 0 || slices.ContainsFunc(vector.Unless, has) {
		return "skipped"
	}
	report := func(word, found string) string {
		fmt.Printf("%s %s at %s\n  %s\n", vector.ID, word, found, vector.Why)
		return word
	}
	result := play(text)
	if found := differences(decode[any](vector.Expect), decode[any](result), ""); len(found) > 0 {
		return report(map[string]string{"must": "failed", "may": "differed"}[vector.Level], slices.Min(found))
	}
	if found := timerFault(vector, result); found != "" {
		return report("failed", found)
	}
	return "passed"
}

func printNote(heading string, names []string) {
	if len(names) > 0 {
		slices.Sort(names)
		fmt.Printf("%s: %s\n", heading, strings.Join(slices.Compact(names), ", "))
	}
}

func main() {
	n := map[string]int{}
	for _, file := range os.Args[1:] {
		for _, vector := range decode[[]json.RawMessage](must(os.ReadFile(file))) {
			n[verdict(vector)]++
		}
	}
	printNote("Allowed extra timer resets on", extraResets)
	printNote("Skipped the vectors that need", missingOptions)
	printNote("Untested fields", append(unreported, ignored...))
	fmt.Println(n["passed"], "passed,", n["failed"], "failed,", n["differed"], "differed,", n["skipped"], "skipped")
	if n["failed"] > 0 || n["passed"] == 0 {
		os.Exit(1)
	}
}
