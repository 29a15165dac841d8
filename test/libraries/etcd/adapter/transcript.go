package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"

	"raft-conformance/libraries/etcd/node"
)

// transcript follows the trace file that the recorder writes for one server.
type transcript struct {
	path   string
	offset int
	state  object
	// The entries that the trace has shown, by index.
	entries map[uint64]object
}

// newTranscript deletes any earlier trace of the server, which must not have started yet.
func newTranscript(server string) *transcript {
	t := &transcript{
		path:  filepath.Join(os.Getenv("RAFT_TRACE"), server+".ndjson"),
		state: object{}, entries: map[uint64]object{},
	}
	t.remove()
	return t
}

func (t *transcript) remove() { node.Check(os.RemoveAll(t.path)) }

// read consumes the new lines. It returns their messages, and reports whether there were any lines.
func (t *transcript) read() (sent []object, hasLines bool) {
	trace := node.Must(os.ReadFile(t.path))
	for text := range bytes.Lines(trace[t.offset:]) {
		var line struct {
			Action string
			State  object
			Sent   []object
		}
		node.Check(json.Unmarshal(text, &line))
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
