package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/internal/raft"
	pb "github.com/lni/dragonboat/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

// server does the work of the library's node and engine types for one raft.Peer.
type server struct {
	*raft.Peer
	cluster *cluster
	id      uint64
	disk    disk
	machine machine
	// True if the server was added to the cluster as an observer.
	joinedAsObserver bool

	committed []pb.Entry // the committed entries that have not been applied yet
	incoming  machine    // the contents of the last snapshot that arrived
	request   pb.Message // the last message that arrived
	read      read
	reads     adapter.Reads
	forwarded uint64 // the number of reads that the server has forwarded
	// True from LeaderContactLapsed until the next request from a leader.
	hasLostContact bool
	// The term of each entry that the server has stored, for heartbeats that follow compacted entries.
	terms map[uint64]uint64
}

// read is a leader's latest read.
type read struct {
	context   pb.SystemCtx // Low is the read round, and High is the term
	index     uint64
	confirmed bool
	// True if the membership changed before the read was served. The library keeps the responses of
	// the earlier voters, and the specification does not, so readIndex is no longer reported.
	outlived bool
}

// start launches the server from its snapshot, and replays the entries that it had applied.
func (s *server) start() {
	applied := s.machine.Applied
	_, isVoter := s.disk.snapshot.Membership.Addresses[s.id]
	settings := config.Config{
		ClusterID: 1, NodeID: s.id, ElectionRTT: adapter.ElectionTicks, HeartbeatRTT: 1,
		CheckQuorum: s.cluster.Has("CheckQuorum"), IsObserver: s.joinedAsObserver && !isVoter,
	}
	s.Peer = raft.Launch(settings, &s.disk, nil, nil, false, false)
	s.machine, s.committed, s.read, s.reads = s.disk.machine, nil, read{}, adapter.Reads{}
	s.NotifyRaftLastApplied(s.machine.Applied)
	s.process(0)
	for s.machine.Applied < applied {
		s.applyNext()
	}
}

// process handles every pending update in the order of the library's engine (processSteps): it sends
// the Replicate messages, saves the update, and then sends the other messages. It returns the sent
// messages. If crashAfter is positive, it stops after that many writes and sends.
func (s *server) process(crashAfter int) []object {
	sent, effects := []object{}, 0
	isRunning := func() bool { return crashAfter == 0 || effects < crashAfter }
	send := func(messages []pb.Message, isEarly bool) {
		for _, m := range messages {
			if (m.Type == pb.Replicate) == isEarly && isRunning() {
				sent, effects = append(sent, s.encodeMessage(m)), effects+1
			}
		}
	}
	for isRunning() && s.HasUpdate(true) {
		update := s.GetUpdate(true, s.machine.Applied)
		update.Messages = s.collectReads(update)
		// The library iterates over maps, so sorting makes the order deterministic.
		slices.SortStableFunc(update.Messages, func(a, b pb.Message) int { return cmp.Compare(a.To, b.To) })
		send(update.Messages, true)
		if isRunning() && s.save(update) {
			effects++
		}
		send(update.Messages, false)
		if isRunning() {
			s.finish(update)
		}
	}
	return sent
}

// collectReads takes the confirmed and forwarded reads of an update. It returns the other messages.
func (s *server) collectReads(update pb.Update) (others []pb.Message) {
	s.reads.EnterTerm(s.term())
	for _, ready := range update.ReadyToReads {
		s.reads.Confirm(fmt.Sprint(ready.SystemCtx), ready.Index)
		if ready.SystemCtx == s.read.context {
			s.read.index, s.read.confirmed = ready.Index, true
		}
	}
	for _, m := range update.Messages {
		if m.Type == pb.ReadIndex || m.Type == pb.ReadIndexResp {
			s.reads.Send(m.To, adapter.Must(m.Marshal()))
		} else {
			others = append(others, m)
		}
	}
	return others
}

// save stores an update, and reports whether it has anything to store.
func (s *server) save(update pb.Update) bool {
	s.disk.save(update, s.incoming)
	s.terms[s.disk.snapshot.Index] = s.disk.snapshot.Term
	for _, entry := range update.EntriesToSave {
		s.terms[entry.Index] = entry.Term
	}
	return !pb.IsEmptyState(update.State) || !pb.IsEmptySnapshot(update.Snapshot) || len(update.EntriesToSave) > 0
}

// finish hands a saved update to the state machine.
func (s *server) finish(update pb.Update) {
	s.Commit(update)
	if !pb.IsEmptySnapshot(update.Snapshot) {
		s.machine, s.committed = s.disk.machine, nil
		s.RestoreRemotes(update.Snapshot)
		s.NotifyRaftLastApplied(s.machine.Applied)
	}
	s.committed = append(s.committed, update.CommittedEntries...)
	for !s.cluster.appliesOnRequest() && len(s.committed) > 0 {
		s.applyNext()
	}
}

func (s *server) applyNext() {
	entry := s.committed[0]
	s.read.outlived = s.read.outlived || entry.IsConfigChange() && s.isReadPending()
	s.machine, s.committed = s.machine.after(entry), s.committed[1:]
	if entry.IsConfigChange() {
		change := changeIn(entry)
		s.ApplyConfigChange(change)
		if joining := s.cluster.servers[change.NodeID]; change.Type == pb.AddObserver && !joining.joinedAsObserver {
			// The application starts an observer once it has been added. No server has contacted it yet.
			joining.joinedAsObserver = true
			joining.start()
		}
	}
	s.NotifyRaftLastApplied(s.machine.Applied)
}

func (s *server) isReadPending() bool { return !s.read.confirmed || s.machine.Applied < s.read.index }

// skip lets ticks pass without running any timer.
func (s *server) skip(ticks int) {
	for range ticks {
		s.QuiescedTick()
	}
}

// expireElectionTimer fires the election timer, whatever its random duration.
func (s *server) expireElectionTimer() {
	s.skip(2 * adapter.ElectionTicks)
	s.Tick()
}
