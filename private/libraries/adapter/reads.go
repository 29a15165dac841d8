package adapter

import "slices"

// Reads follows a server's reads, so that the safety monitor can check each one for freshness.
//
// The trace format has no messages for a read that a follower forwards. The request and its response
// therefore travel in the note of the next message to the same server, and are lost, delayed and
// duplicated with it. A follower begins a read whenever it handles an AppendEntries request, and a
// leader handles the latest forwarded read at its next heartbeat. A confirmed read ends with its term.
//
// The zero value is ready for use. A restart must reset it.
type Reads struct {
	// Forwarded has the requests that wait for the leader's next heartbeat.
	Forwarded [][]byte

	term      uint64
	begun     []string
	pending   []string
	confirmed map[string]uint64 // read ID -> read index
	outbox    map[uint64][][]byte
}

// EnterTerm discards the confirmations and messages of earlier terms. Call it after every input.
// Clients keep waiting for their reads, because the library may still confirm one.
func (r *Reads) EnterTerm(term uint64) {
	if term != r.term {
		*r = Reads{term: term, pending: r.pending, confirmed: map[string]uint64{}, outbox: map[uint64][][]byte{}}
	}
}

// Begin records the start of a read.
func (r *Reads) Begin(id string) { r.begun, r.pending = append(r.begun, id), append(r.pending, id) }

// Confirm records the index from which the library allows a read to be served.
func (r *Reads) Confirm(id string, index uint64) { r.confirmed[id] = index }

// Send holds a forwarded read, or its response, for the next message to the same server.
func (r *Reads) Send(to uint64, message []byte) { r.outbox[to] = append(r.outbox[to], message) }

// Note returns the note for an outgoing message.
func (r *Reads) Note(to uint64, message []byte) Note {
	defer delete(r.outbox, to)
	return Note{Message: message, Reads: r.outbox[to]}
}

// Marks serves the confirmed reads whose index has been applied. It returns the reads that began or
// were served since the last call, or nil if there are none.
func (r *Reads) Marks(applied uint64) Object {
	begun, served := append([]string{}, r.begun...), []string{}
	r.begun = nil
	r.pending = slices.DeleteFunc(r.pending, func(id string) bool {
		index, isConfirmed := r.confirmed[id]
		if isConfirmed && index <= applied {
			served = append(served, id)
		}
		return isConfirmed && index <= applied
	})
	if len(begun)+len(served) == 0 {
		return nil
	}
	return Object{"begun": begun, "served": served}
}
