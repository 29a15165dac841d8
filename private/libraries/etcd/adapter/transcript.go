package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"

	"raft-conformance/libraries/adapter"
)

// transcript follows the trace file that the recorder writes for one server.
type transcript struct {
	path   string
	offset int
	state  object
	// The entries that the trace has shown, by index.
	entries map[uint64]object
}

// tornMarker is the file that tells the runner not to check the recorder's trace of this run.
const tornMarker = "torn"

func tracePath(file string) string { return filepath.Join(os.Getenv("RAFT_TRACE"), file) }

func newTranscript(id uint64) *transcript {
	return &transcript{path: tracePath(adapter.Name(id) + ".ndjson"), state: object{}, entries: map[uint64]object{}}
}

// read consumes the new lines. It returns their messages, and reports whether there were any lines.
func (t *transcript) read() (sent []object, hasLines bool) {
	trace := adapter.Must(os.ReadFile(t.path))
	for text := range bytes.Lines(trace[t.offset:]) {
		var line struct {
			Action string
			State  object
			Sent   []object
		}
		adapter.Check(json.Unmarshal(text, &line))
		if line.State == nil {
			continue // the header
		}
		if tail, hasTail := line.State["logTail"].(object); hasTail {
			for k, entry := range tail["entries"].([]any) {
				t.entries[uint64(tail["from"].(float64))+uint64(k)] = entry.(object)
			}
			delete(line.State, "logTail")
		}
		if line.Action != "TakeSnapshot" { // which logs only a part of the state
			clear(t.state)
		}
		maps.Copy(t.state, line.State)
		sent, hasLines = append(sent, line.Sent...), true
	}
	t.offset = len(trace)
	return sent, hasLines
}

// logAfter returns the entries from the one after index through the end of the log.
func (t *transcript) logAfter(index uint64) []object {
	last, _ := t.state["lastLogIndex"].(float64)
	log := []object{}
	for index++; index <= uint64(last); index++ {
		log = append(log, t.entries[index])
	}
	return log
}
