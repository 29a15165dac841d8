package main

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"
)

// hashMachine keeps the last command and a running hash of all commands.
type hashMachine struct {
	hash string
	last *string
}

func (h *hashMachine) Apply(command string) {
	h.hash = fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(h.hash+command)))
	h.last = &command
}

func (h *hashMachine) Save() []byte {
	if h.last == nil {
		return nil
	}
	return []byte(h.hash + " " + *h.last)
}

func (h *hashMachine) Restore(data []byte) {
	*h = hashMachine{hash: "0"}
	if hash, last, ok := strings.Cut(string(data), " "); ok {
		h.hash, h.last = hash, &last
	}
}

// crashed is the panic value of a simulated crash.
type crashed struct{}

// host is the simulated clock, transport and storage of one node.
type host struct {
	id        string
	bootstrap Members
	node      *Node
	machine   *hashMachine
	now       time.Duration
	timers    [3]func()
	wasReset  bool // Whether this step has set the election timer.
	sent      []Message
	fuse      int // The number of writes and sends until a crash, or 0 for no crash.

	term    int
	vote    string
	snap    *Snapshot
	entries []Entry
}

func (h *host) boot() {
	h.fuse, h.timers, h.machine = 0, [3]func(){}, &hashMachine{hash: "0"}
	// The batch is small, so that short runs split a log into several messages.
	h.node = NewNode(Config{
		ID: h.id, Bootstrap: h.bootstrap, MaxBatch: 3,
		Clock: h, Transport: h, Storage: h, Machine: h.machine,
	})
}

func (h *host) effect() {
	if h.fuse > 0 {
		if h.fuse--; h.fuse == 0 {
			panic(crashed{})
		}
	}
}

func (h *host) Now() time.Duration { return h.now }
func (h *host) Stop(id TimerID)    { h.timers[id] = nil }

func (h *host) Set(id TimerID, _ time.Duration, f func()) {
	h.timers[id] = f
	h.wasReset = h.wasReset || id == ElectionTimer
}

func (h *host) Send(m Message) {
	h.sent = append(h.sent, m)
	h.effect()
}

func (h *host) Load() (int, string, *Snapshot, []Entry) {
	return h.term, h.vote, h.snap, slices.Clone(h.entries)
}

func (h *host) SaveState(term int, vote string) {
	h.term, h.vote = term, vote
	h.effect()
}

func (h *host) SaveSnapshot(snap Snapshot) {
	h.snap = &snap
	h.effect()
}

func (h *host) Append(entries []Entry) {
	h.entries = append(h.entries, entries...)
	h.effect()
}

func (h *host) DeleteRange(first, last int) {
	h.entries = slices.DeleteFunc(h.entries, func(e Entry) bool {
		return first <= e.Index && e.Index <= last
	})
	h.effect()
}
