// Reads a history of clients of a key-value store and says whether it is linearisable.
//
// Each line of standard input is an operation, as docs/Linearizability.md describes it; the verdict
// goes to standard output as JSON. Exit code 0: there is a verdict; 2: there is none.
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

// What a key holds, or that it holds nothing.
type cell struct {
	holds bool
	value string
}

type input struct {
	operation, key, value string
}

// What the key held before, which is what the store answers; unknown where no answer came.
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

func after(before cell, asked input) cell {
	switch asked.operation {
	case "set":
		return cell{true, asked.value}
	case "append":
		return cell{true, before.value + asked.value}
	case "delete":
		return cell{}
	default:
		return before
	}
}

// Keys do not touch each other, so each is judged by itself.
func byKey(history []porcupine.Operation) [][]porcupine.Operation {
	parts := map[string][]porcupine.Operation{}
	var keys []string
	for _, operation := range history {
		key := operation.Input.(input).key
		if _, known := parts[key]; !known {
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
	Init:      func() interface{} { return cell{} },
	Step: func(state, asked, answered interface{}) (bool, interface{}) {
		before, said := state.(cell), answered.(output)
		return !said.known || said.before == before, after(before, asked.(input))
	},
}

func operationOf(text []byte) (porcupine.Operation, error) {
	var read line
	if err := json.Unmarshal(text, &read); err != nil {
		return porcupine.Operation{}, err
	}
	if read.Client == nil || read.Invoke == nil || read.Key == "" {
		return porcupine.Operation{}, errors.New("client, invoke and key are needed")
	}
	asked := input{operation: read.Operation, key: read.Key}
	switch read.Operation {
	case "get", "delete":
	case "set", "append":
		if read.Value == nil {
			return porcupine.Operation{}, errors.New("set and append need a value")
		}
		asked.value = *read.Value
	default:
		return porcupine.Operation{}, fmt.Errorf("unknown operation %q", read.Operation)
	}
	// An operation without an answer may have taken effect at any time since, or never.
	operation := porcupine.Operation{ClientId: *read.Client, Input: asked, Call: *read.Invoke, Return: math.MaxInt64, Output: output{}}
	if read.Return == nil {
		return operation, nil
	}
	if *read.Return < *read.Invoke {
		return porcupine.Operation{}, errors.New("it returns before it is invoked")
	}
	operation.Return = *read.Return
	said := output{known: true}
	if read.Result != nil {
		said.before = cell{true, *read.Result}
	}
	operation.Output = said
	return operation, nil
}

func read(from io.Reader) (history []porcupine.Operation, completed int, err error) {
	lines := bufio.NewScanner(from)
	lines.Buffer(nil, 1<<26)
	for number := 1; lines.Scan(); number++ {
		operation, err := operationOf(lines.Bytes())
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

func judge(from io.Reader) (verdict, error) {
	history, completed, err := read(from)
	if err != nil {
		return verdict{}, err
	}
	if completed == 0 {
		return verdict{}, errors.New("no operation is completed, so there is nothing to judge")
	}
	names := map[porcupine.CheckResult]string{
		porcupine.Ok:      "linearizable",
		porcupine.Illegal: "not linearizable",
		porcupine.Unknown: "undecided",
	}
	result := porcupine.CheckOperationsTimeout(store, history, timeLimit)
	return verdict{names[result], len(history), completed}, nil
}

func main() {
	said, err := judge(os.Stdin)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(said)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}
