// Runs the Raft test vectors (docs/Vectors.md) on your Raft: go run . FILE...
// Yours is play: it takes a vector, and gives what came of its input, both as JSON.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
	"slices"
)

var options = []string{}                     // The options that your Raft has.
var ignored = []string{"durable", "applied"} // The fields that it has not.

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func decode[T any](text []byte) (value T) {
	return *must(&value, json.Unmarshal(text, &value))
}

// differences says where got differs from what a vector expects. It may have more fields.
func differences(expected, got any, path string) (found []string) {
	gotFields, _ := got.(map[string]any)
	gotItems, _ := got.([]any)
	if fields, ok := expected.(map[string]any); ok {
		for key, part := range fields {
			if !slices.Contains(ignored, key) {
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

func verdict(text []byte) string {
	vector := decode[struct {
		ID, Why, Level  string
		Options, Unless []string
		Expect          any
	}](text)
	has := func(option string) bool { return slices.Contains(options, option) }
	if len(slices.DeleteFunc(vector.Options, has)) > 0 || slices.ContainsFunc(vector.Unless, has) {
		return "skipped"
	}
	found := differences(vector.Expect, decode[any](play(text)), "")
	if len(found) == 0 {
		return "passed"
	}
	word := map[string]string{"must": "failed", "may": "differed"}[vector.Level]
	fmt.Printf("%s %s at %s\n  %s\n", vector.ID, word, slices.Min(found), vector.Why)
	return word
}

func main() {
	n := map[string]int{}
	for _, file := range os.Args[1:] {
		for _, vector := range decode[[]json.RawMessage](must(os.ReadFile(file))) {
			n[verdict(vector)]++
		}
	}
	fmt.Println(n["passed"], "passed,", n["failed"], "failed,", n["differed"], "differed,", n["skipped"], "skipped")
	if n["failed"] > 0 || n["passed"] == 0 {
		os.Exit(1)
	}
}
