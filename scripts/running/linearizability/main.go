// Command linearizability checks whether a key-value store's client history is linearizable.
//
// It reads one operation per line from standard input, in the format described in
// docs/internals/conformance.md, and writes the verdict to standard output as JSON. It exits with
// code 0 for any verdict, and with code 2 if the input is invalid.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

const timeLimit = 2 * time.Minute

// cell is the state of one key, which either has a value or does not exist.
type cell struct {
	exists bool
	value  string
}

type input struct {
	operation, key, value string
}

// output is the store's response: the key's previous state. known is false if no response arrived.
type output struct {
	known  bool
	before cell
}

type line struct {
	Client    *int    `json:"client"`
	Invoke    *int64  `json:"invoke"`
	Return    *int64  `json:"return"`
	Operation string  `json:"operation"`
	Key       string  `json:"key"`
	Value     *string `json:"value"`
	Result    *string `json:"result"`
}

type verdict struct {
	Verdict    string `json:"verdict"`
	Operations int    `json:"operations"`
	Completed  int    `json:"completed"`
}

func apply(before cell, request input) cell {
	switch request.operation {
	case "set":
		return cell{true, request.value}
	case "append":
		return cell{true, before.value + request.value}
	case "delete":
		return cell{}
	default:
		return before
	}
}

// byKey partitions a history by key. Keys are independent, so each can be checked separately.
func byKey(history []porcupine.Operation) [][]porcupine.Operation {
	parts := map[string][]porcupine.Operation{}
	var keys []string
	for _, operation := range history {
		key := operation.Input.(input).key
		if _, seen := parts[key]; !seen {
			keys = append(keys, key)
		}
		parts[key] = append(parts[key], operation)
	}
	var all [][]porcupine.Operation
	for _, key := range keys {
		all = append(all, parts[key])
	}
	return all
}

var store = porcupine.Model{
	Partition: byKey,
	Init:      func() any { return cell{} },
	Step: func(state, request, out any) (bool, any) {
		before, response := state.(cell), out.(output)
		return !response.known || response.before == before, apply(before, request.(input))
	},
}

func parseOperation(text []byte) (porcupine.Operation, error) {
	var read line
	if err := json.Unmarshal(text, &read); err != nil {
		return porcupine.Operation{}, err
	}
	if read.Client == nil || read.Invoke == nil || read.Key == "" {
		return porcupine.Operation{}, errors.New("client, invoke, and key are required")
	}
	request := input{operation: read.Operation, key: read.Key}
	switch read.Operation {
	case "get", "delete":
	case "set", "append":
		if read.Value == nil {
			return porcupine.Operation{}, errors.New("set and append require a value")
		}
		request.value = *read.Value
	default:
		return porcupine.Operation{}, fmt.Errorf("unknown operation %q", read.Operation)
	}
	// An operation with no response may take effect at any time after its invocation, or never.
	operation := porcupine.Operation{ClientId: *read.Client, Input: request, Call: *read.Invoke, Return: math.MaxInt64, Output: output{}}
	if read.Return == nil {
		return operation, nil
	}
	if *read.Return < *read.Invoke {
		return porcupine.Operation{}, errors.New("the return time is before the invoke time")
	}
	operation.Return = *read.Return
	response := output{known: true}
	if read.Result != nil {
		response.before = cell{true, *read.Result}
	}
	operation.Output = response
	return operation, nil
}

func read(from io.Reader) (history []porcupine.Operation, completed int, err error) {
	lines := bufio.NewScanner(from)
	lines.Buffer(nil, 1<<26)
	for number := 1; lines.Scan(); number++ {
		operation, err := parseOperation(lines.Bytes())
		if err != nil {
			return nil, 0, fmt.Errorf("line %d: %w", number, err)
		}
		if operation.Output.(output).known {
			completed++
		}
		history = append(history, operation)
	}
	return history, completed, lines.Err()
}

func check(from io.Reader) (verdict, error) {
	history, completed, err := read(from)
	if err != nil {
		return verdict{}, err
	}
	if completed == 0 {
		return verdict{}, errors.New("nothing to check, because no operation completed")
	}
	names := map[porcupine.CheckResult]string{
		porcupine.Ok:      "linearizable",
		porcupine.Illegal: "not linearizable",
		porcupine.Unknown: "inconclusive",
	}
	result := porcupine.CheckOperationsTimeout(store, history, timeLimit)
	return verdict{names[result], len(history), completed}, nil
}

func main() {
	result, err := check(os.Stdin)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(result)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}
