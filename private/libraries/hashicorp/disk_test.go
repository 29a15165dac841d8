package hashicorp

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// disk is the storage that survives a crash.
type disk struct {
	logs, stable *raft.InmemStore
	monotonic    bool          // the log cannot have gaps, as in raft-wal
	commitIndex  atomic.Uint64 // for RestoreCommittedLogs

	mu        sync.Mutex
	snapshots []storedSnapshot // newest first, as in a FileSnapshotStore
}

// storedSnapshot has a store of its own, because an InmemSnapshotStore discards the previous
// snapshot as soon as the next one is begun.
type storedSnapshot struct {
	meta  *raft.SnapshotMeta
	store *raft.InmemSnapshotStore
}

// mount gives one run of a server access to its disk. Each write is atomic and takes time. After a
// crash, every operation blocks forever.
type mount struct {
	*raft.InmemStore
	disk    *disk
	latency func() time.Duration
	staged  uint64 // the commit index that the next StoreLogs persists

	crashed atomic.Bool
	crashIn atomic.Int64 // if positive, the server crashes instead of making this many more writes
	killIn  atomic.Int64 // if positive, it crashes after this many more, before the recorder sees the last
}

func (m *mount) blockIfCrashed() {
	if m.crashed.Load() {
		select {}
	}
}

func (m *mount) beforeWrite() {
	time.Sleep(m.latency())
	if m.crashIn.Add(-1) == 0 {
		m.crashed.Store(true)
	}
	m.blockIfCrashed()
}

func (m *mount) afterWrite() {
	if m.killIn.Add(-1) == 0 {
		m.crashed.Store(true)
		select {}
	}
}

func (m *mount) GetLog(index uint64, entry *raft.Log) error {
	m.blockIfCrashed()
	return m.disk.logs.GetLog(index, entry)
}

func (m *mount) StoreLogs(entries []*raft.Log) error {
	m.beforeWrite()
	defer m.afterWrite()
	if last, _ := m.LastIndex(); m.disk.monotonic && last > 0 && entries[0].Index != last+1 {
		return errors.New("the entries do not continue the log")
	}
	m.disk.commitIndex.Store(m.staged)
	return m.disk.logs.StoreLogs(entries)
}

func (m *mount) DeleteRange(first, last uint64) error {
	m.beforeWrite()
	defer m.afterWrite()
	return m.disk.logs.DeleteRange(max(first, 1), last) // an InmemStore underflows at index 0
}

func (m *mount) IsMonotonic() bool { return m.disk.monotonic }

func (m *mount) StageCommitIndex(index uint64) error {
	m.staged = index
	return nil
}

func (m *mount) GetCommitIndex() (uint64, error) { return m.disk.commitIndex.Load(), nil }

func (m *mount) Get(key []byte) ([]byte, error) { return m.disk.stable.Get(key) }

func (m *mount) GetUint64(key []byte) (uint64, error) { return m.disk.stable.GetUint64(key) }

func (m *mount) Set(key, value []byte) error {
	m.beforeWrite()
	defer m.afterWrite()
	return m.disk.stable.Set(key, value)
}

func (m *mount) SetUint64(key []byte, value uint64) error {
	m.beforeWrite()
	defer m.afterWrite()
	return m.disk.stable.SetUint64(key, value)
}

func (m *mount) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, since uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	store := raft.NewInmemSnapshotStore()
	inner, err := store.Create(version, index, term, members, since, transport)
	return &sink{SnapshotSink: inner, mount: m, store: store}, err
}

func (m *mount) List() (all []*raft.SnapshotMeta, err error) {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	for _, snapshot := range m.disk.snapshots {
		all = append(all, snapshot.meta)
	}
	return all, nil
}

func (m *mount) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	k := slices.IndexFunc(m.disk.snapshots, func(s storedSnapshot) bool { return s.meta.ID == id })
	return m.disk.snapshots[k].store.Open(id)
}

type sink struct {
	raft.SnapshotSink
	mount  *mount
	store  *raft.InmemSnapshotStore
	closed bool
}

// Close makes the snapshot durable. Both the FSM and the library call it.
func (s *sink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	s.mount.beforeWrite()
	defer s.mount.afterWrite()
	metas, err := s.store.List()
	d := s.mount.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	d.snapshots = append(d.snapshots, storedSnapshot{metas[0], s.store})
	slices.SortFunc(d.snapshots, func(a, b storedSnapshot) int { return cmp.Compare(b.meta.Index, a.meta.Index) })
	return err
}
