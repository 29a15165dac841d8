// This file wraps the transport and the stores of a hashicorp/raft server, so that they report to
// the recorder goroutine.

package rafttrace

import (
	"errors"
	"io"
	"runtime"
	"sync"

	"github.com/hashicorp/raft"
)

// The library has no hooks for these steps, so the wrappers look for its functions on the stack.
const (
	startup  = "github.com/hashicorp/raft.NewRaft"
	fastPath = "github.com/hashicorp/raft.(*Raft).processHeartbeat"
	preVote  = "github.com/hashicorp/raft.(*Raft).preElectSelf"
	election = "github.com/hashicorp/raft.(*Raft).electSelf"
	restore  = "github.com/hashicorp/raft.(*Raft).restoreUserSnapshot"
)

// calledFrom reports whether the named function is among the nearest callers.
func calledFrom(function string) bool {
	var callers [12]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for {
		if frame, more := frames.Next(); frame.Function == function || !more {
			return frame.Function == function
		}
	}
}

type transport struct {
	raft.Transport
	w *watcher
}

func (t transport) Consumer() <-chan raft.RPC { return t.w.requests }

// EncodePeer detects the start of a pre-vote, which writes nothing but builds a request header.
func (t transport) EncodePeer(id raft.ServerID, address raft.ServerAddress) []byte {
	if calledFrom(preVote) {
		t.w.do(t.w.main, t.w.onPreVote)
	}
	return t.Transport.EncodePeer(id, address)
}

// SetHeartbeatHandler runs the handler on the transport's goroutine, as the library expects, and
// holds back its response until the heartbeat is recorded.
func (t transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	w := t.w
	t.Transport.SetHeartbeatHandler(func(rpc raft.RPC) {
		h := &heartbeat{request: encodeRequest(rpc.Command, w.me), recorded: make(chan struct{})}
		w.do(w.main, func() { w.heartbeats = append(w.heartbeats, h) })
		responses := make(chan raft.RPCResponse, 1)
		if handle(raft.RPC{Command: rpc.Command, RespChan: responses}); len(responses) == 0 {
			return // the server has shut down
		}
		resp := <-responses
		w.do(w.main, func() { h.response, _ = encodeResponse(h.request, resp.Response) })
		select {
		case <-h.recorded:
			rpc.RespChan <- resp
		case <-w.closed:
		}
	})
}

func (t transport) call(dest raft.ServerID, request, response any, send func() error) error {
	w, encoded := t.w, encodeRequest(request, string(dest))
	w.do(w.others, func() { w.onRequestSent(encoded) })
	err := send()
	if err == nil {
		w.do(w.others, func() { w.onResponseReceived(encoded, response) })
	}
	return err
}

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.call(id, m, resp, func() error { return t.Transport.AppendEntries(id, to, m, resp) })
}

func (t transport) RequestVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.call(id, m, resp, func() error { return t.Transport.RequestVote(id, to, m, resp) })
}

func (t transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.call(id, m, resp, func() error { return t.Transport.(raft.WithPreVote).RequestPreVote(id, to, m, resp) })
}

func (t transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, m *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.call(id, m, resp, func() error { return t.Transport.InstallSnapshot(id, to, m, resp, data) })
}

func (t transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, m *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.call(id, m, resp, func() error { return t.Transport.TimeoutNow(id, to, m, resp) })
}

// Close ends the recording and closes the wrapped transport. The library calls Close after all of
// its goroutines have exited.
func (t transport) Close() error {
	watchers.Delete(t.w.raft)
	t.w.once.Do(func() { close(t.w.closed) })
	t.w.trace.Close()
	if inner, ok := t.Transport.(raft.WithClose); ok {
		return inner.Close()
	}
	return nil
}

func (t transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.Transport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	p := &pipeline{inner: inner, w: t.w, dest: string(id), done: make(chan raft.AppendFuture), closed: make(chan struct{})}
	go p.forwardResponses()
	return p, nil
}

type pipeline struct {
	inner  raft.AppendPipeline
	w      *watcher
	dest   string
	done   chan raft.AppendFuture
	closed chan struct{}
	once   sync.Once
}

func (p *pipeline) AppendEntries(m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.w.do(p.w.others, func() { p.w.onRequestSent(encodeRequest(m, p.dest)) })
	return p.inner.AppendEntries(m, resp)
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.closed) })
	return p.inner.Close()
}

func (p *pipeline) forwardResponses() {
	for {
		var future raft.AppendFuture
		select {
		case future = <-p.inner.Consumer():
		case <-p.closed:
			return
		}
		if future.Error() == nil {
			p.w.do(p.w.others, func() { p.w.onResponseReceived(encodeRequest(future.Request(), p.dest), future.Response()) })
		}
		select {
		case p.done <- future:
		case <-p.closed:
			return
		}
	}
}

// store runs a write of the main goroutine, and then runs task on the recorder goroutine if the
// write succeeded. It returns the result of the write.
func (w *watcher) store(write func() error, task func()) error {
	w.do(w.main, func() { w.writing = true })
	err := write()
	w.do(w.main, func() {
		if w.writing = false; err == nil {
			task()
		}
	})
	return err
}

type stableStore struct {
	raft.StableStore
	w *watcher
}

func (s stableStore) SetUint64(key []byte, value uint64) error {
	w, write := s.w, func() error { return s.StableStore.SetUint64(key, value) }
	switch {
	case string(key) != termKey || value <= bootstrapEntry.term || calledFrom(startup):
		return write()
	case calledFrom(fastPath):
		err := write() // the library panics if this fails
		w.do(w.main, func() { w.storedTerm = value })
		return err
	case calledFrom(election):
		return w.store(write, func() { w.storedTerm = value; w.onElection(value) })
	default:
		return w.store(write, func() { w.storedTerm = value; w.onNewTerm(value) })
	}
}

func (s stableStore) Set(key, value []byte) error {
	return s.w.store(func() error { return s.StableStore.Set(key, value) }, func() {
		if string(key) == voteKey {
			s.w.onVoteStored()
		}
	})
}

type logStore struct {
	raft.LogStore
	w *watcher
}

func (s logStore) StoreLogs(entries []*raft.Log) error {
	return s.w.store(func() error { return s.LogStore.StoreLogs(entries) }, func() { s.w.onAppend(entries) })
}

// DeleteRange notes when the installation of a snapshot deletes the end of the log.
func (s logStore) DeleteRange(first, last uint64) error {
	w, err := s.w, s.LogStore.DeleteRange(first, last)
	w.do(w.main, func() {
		if err == nil && w.handling != nil && w.handling.installed && last >= w.last.index {
			w.last = w.snapshot
		}
	})
	return err
}

func (s logStore) IsMonotonic() bool {
	inner, ok := s.LogStore.(raft.MonotonicLogStore)
	return ok && inner.IsMonotonic()
}

// commitTrackingStore is a logStore for RestoreCommittedLogs.
type commitTrackingStore struct {
	logStore
	commitTracker
}

type commitTracker interface {
	StageCommitIndex(index uint64) error
	GetCommitIndex() (uint64, error)
}

func (w *watcher) wrapLogs(logs raft.LogStore) raft.LogStore {
	if tracker, ok := logs.(commitTracker); ok {
		return commitTrackingStore{logStore{logs, w}, tracker}
	}
	return logStore{logs, w}
}

type snapshotStore struct {
	raft.SnapshotStore
	w *watcher
}

func (s snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, since uint64, network raft.Transport) (raft.SnapshotSink, error) {
	if calledFrom(restore) {
		return nil, errors.New("rafttrace: cannot record Restore, which replaces the log without consensus; unset RAFT_TRACE for this test")
	}
	sink, err := s.SnapshotStore.Create(version, index, term, members, since, network)
	return snapshotSink{sink, s.w, position{index, term}}, err
}

type snapshotSink struct {
	raft.SnapshotSink
	w   *watcher
	end position
}

// Close finishes the snapshot and records a TakeSnapshot step if the server took the snapshot
// itself. A snapshot received from the leader is recorded with its InstallSnapshot request.
func (s snapshotSink) Close() error {
	if err := s.SnapshotSink.Close(); err != nil {
		return err
	}
	w, isInstalled := s.w, false
	w.do(w.main, func() { isInstalled = w.onSnapshotStored(s.end) })
	if !isInstalled {
		w.do(w.others, func() { w.onSnapshot(s.end) })
	}
	return nil
}
