// Package raft is a sample lab solution that follows Figures 2 and 13 of the Raft paper.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sync"
	"time"

	"lab/labrpc"
)

// The tests set these variables to select designs that are common among solutions.
var (
	useHelpers bool // the goroutine that makes a call passes the reply to another goroutine
	useNoOps   bool // a new leader appends an entry without a command (§8)
)

// ApplyMsg delivers a committed command or a snapshot to the service.
type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	Command                     interface{}
	CommandIndex                int
	Snapshot                    []byte
	SnapshotTerm, SnapshotIndex int
}

type Role int

const (
	Follower Role = iota
	Candidate
	Leader
)

type Entry struct {
	Term    int
	Command interface{}
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	dead      bool
	applyCh   chan ApplyMsg
	committed *sync.Cond

	currentTerm int
	votedFor    int     // -1 if the server has not voted in this term
	log         []Entry // log[0] is a dummy entry that stands for the snapshot's last entry
	commitIndex int
	lastApplied int
	nextIndex   []int
	matchIndex  []int

	snapshot          []byte
	lastIncludedIndex int

	role    Role
	votes   int
	timeout time.Time // deadline for starting the next election
}

const heartbeat = 100 * time.Millisecond

// Make creates a server, restores its persisted state, and starts its goroutines.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, votedFor: -1, log: make([]Entry, 1)}
	rf.committed = sync.NewCond(&rf.mu)
	rf.nextIndex, rf.matchIndex = make([]int, len(peers)), make([]int, len(peers))
	rf.readPersist(persister.ReadRaftState())
	rf.commitIndex = rf.lastIncludedIndex
	rf.restartTimer()
	go rf.ticker()
	go rf.applier()
	return rf
}

// GetState returns the current term and whether this server believes that it is the leader.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == Leader
}

// Start appends a command to the leader's log and returns the new entry's index and term. If this
// server is not the leader, Start does nothing and isLeader is false.
func (rf *Raft) Start(command interface{}) (index int, term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != Leader || rf.dead {
		return 0, 0, false
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, command})
	rf.persist()
	rf.sendEntries()
	return rf.lastIndex(), rf.currentTerm, true
}

// Kill stops the server's goroutines. The tests call it to simulate a crash.
func (rf *Raft) Kill() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.dead = true
	rf.committed.Broadcast()
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	encoder := gob.NewEncoder(&state)
	for _, value := range []interface{}{rf.currentTerm, rf.votedFor, rf.log, rf.lastIncludedIndex, rf.snapshot} {
		if err := encoder.Encode(value); err != nil {
			panic(err)
		}
	}
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) readPersist(state []byte) {
	if len(state) == 0 {
		return
	}
	decoder := gob.NewDecoder(bytes.NewReader(state))
	for _, value := range []interface{}{&rf.currentTerm, &rf.votedFor, &rf.log, &rf.lastIncludedIndex, &rf.snapshot} {
		if err := decoder.Decode(value); err != nil {
			panic(err)
		}
	}
}

func (rf *Raft) lastIndex() int { return rf.lastIncludedIndex + len(rf.log) - 1 }

func (rf *Raft) entry(index int) Entry { return rf.log[index-rf.lastIncludedIndex] }

// call sends an RPC to server i. If a reply arrives, call runs handle while it holds the lock.
func (rf *Raft) call(i int, method string, args, reply interface{}, handle func()) {
	send := func() bool { return rf.peers[i].Call("Raft."+method, args, reply) }
	var ok bool
	if useHelpers {
		result := make(chan bool)
		go func() { result <- send() }()
		ok = <-result
		// Let other replies overtake this one.
		time.Sleep(time.Duration(rand.Int63n(int64(heartbeat / 10))))
	} else {
		ok = send()
	}
	if ok {
		rf.mu.Lock()
		defer rf.mu.Unlock()
		handle()
	}
}

func (rf *Raft) restartTimer() {
	rf.timeout = time.Now().Add(3*heartbeat + time.Duration(rand.Int63n(int64(3*heartbeat))))
}

func (rf *Raft) ticker() {
	for {
		rf.mu.Lock()
		if rf.dead {
			rf.mu.Unlock()
			return
		}
		if rf.role == Leader {
			rf.sendEntries()
		} else if time.Now().After(rf.timeout) {
			rf.startElection()
		}
		rf.mu.Unlock()
		time.Sleep(heartbeat)
	}
}

func (rf *Raft) applier() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for {
		for rf.lastApplied >= rf.commitIndex && !rf.dead {
			rf.committed.Wait()
		}
		if rf.dead {
			close(rf.applyCh)
			return
		}
		message := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.log[0].Term, SnapshotIndex: rf.lastIncludedIndex}
		if rf.lastApplied >= rf.lastIncludedIndex {
			message = ApplyMsg{CommandValid: true, CommandIndex: rf.lastApplied + 1, Command: rf.entry(rf.lastApplied + 1).Command}
		}
		rf.lastApplied = max(message.CommandIndex, message.SnapshotIndex)
		rf.mu.Unlock()
		rf.applyCh <- message
		rf.mu.Lock()
	}
}

// updateTerm adopts term and reverts to follower if term is higher than currentTerm (§5.1).
func (rf *Raft) updateTerm(term int) {
	if term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.role = term, -1, Follower
		rf.persist()
	}
}

// becomeFollower reacts to a request from the leader of the current term.
func (rf *Raft) becomeFollower() {
	rf.role = Follower
	rf.restartTimer()
}

// Leader election (§5.2).

type RequestVoteArgs struct {
	Term, CandidateId, LastLogIndex, LastLogTerm int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) startElection() {
	rf.currentTerm++
	rf.role, rf.votedFor, rf.votes = Candidate, rf.me, 1
	rf.persist()
	rf.restartTimer()
	last := rf.lastIndex()
	args := RequestVoteArgs{rf.currentTerm, rf.me, last, rf.entry(last).Term}
	for i := range rf.peers {
		if i != rf.me {
			var reply RequestVoteReply
			go rf.call(i, "RequestVote", &args, &reply, func() { rf.countVote(args, reply) })
		}
	}
}

func (rf *Raft) countVote(args RequestVoteArgs, reply RequestVoteReply) {
	rf.updateTerm(reply.Term)
	if rf.role != Candidate || rf.currentTerm != args.Term || !reply.VoteGranted {
		return
	}
	rf.votes++
	if rf.votes > len(rf.peers)/2 {
		rf.role = Leader
		for j := range rf.peers {
			rf.nextIndex[j] = rf.lastIndex() + 1
			rf.matchIndex[j] = 0
		}
		if useNoOps {
			rf.log = append(rf.log, Entry{Term: rf.currentTerm})
			rf.persist()
		}
		rf.sendEntries()
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.updateTerm(args.Term)
	last := rf.lastIndex()
	upToDate := args.LastLogTerm > rf.entry(last).Term ||
		args.LastLogTerm == rf.entry(last).Term && args.LastLogIndex >= last
	if args.Term == rf.currentTerm && (rf.votedFor == -1 || rf.votedFor == args.CandidateId) && upToDate {
		rf.votedFor = args.CandidateId
		rf.persist()
		rf.restartTimer()
		reply.VoteGranted = true
	}
	reply.Term = rf.currentTerm
}

// Log replication (§5.3).

type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm int
	Entries                                   []Entry
	LeaderCommit                              int
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	Sender  int // the paper has no such field, so the recorder must warn about it
}

func (rf *Raft) sendEntries() {
	for i := range rf.peers {
		if previous := rf.nextIndex[i] - 1; i != rf.me && previous < rf.lastIncludedIndex {
			rf.sendSnapshot(i)
		} else if i != rf.me {
			entries := append([]Entry{}, rf.log[previous+1-rf.lastIncludedIndex:]...)
			args := AppendEntriesArgs{rf.currentTerm, rf.me, previous, rf.entry(previous).Term, entries, rf.commitIndex}
			var reply AppendEntriesReply
			go rf.call(i, "AppendEntries", &args, &reply, func() { rf.handleAppendReply(i, args, reply) })
		}
	}
}

func (rf *Raft) handleAppendReply(i int, args AppendEntriesArgs, reply AppendEntriesReply) {
	rf.updateTerm(reply.Term)
	if rf.role != Leader || rf.currentTerm != args.Term {
		return
	}
	if !reply.Success {
		rf.nextIndex[i] = max(rf.matchIndex[i]+1, min(rf.nextIndex[i], args.PrevLogIndex))
		return
	}
	rf.matchIndex[i] = max(rf.matchIndex[i], args.PrevLogIndex+len(args.Entries))
	rf.nextIndex[i] = rf.matchIndex[i] + 1
	rf.commit()
}

func (rf *Raft) commit() {
	for n := rf.lastIndex(); n > rf.commitIndex && rf.entry(n).Term == rf.currentTerm; n-- {
		replicas := 1
		for i := range rf.peers {
			if i != rf.me && rf.matchIndex[i] >= n {
				replicas++
			}
		}
		if replicas > len(rf.peers)/2 {
			rf.commitIndex = n
			rf.committed.Broadcast()
		}
	}
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.updateTerm(args.Term)
	reply.Term, reply.Sender = rf.currentTerm, rf.me
	if args.Term < rf.currentTerm {
		return
	}
	rf.becomeFollower()
	if previous := args.PrevLogIndex; previous > rf.lastIndex() || previous >= rf.lastIncludedIndex && rf.entry(previous).Term != args.PrevLogTerm {
		return
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index <= rf.lastIncludedIndex {
			continue
		}
		if index > rf.lastIndex() || rf.entry(index).Term != entry.Term {
			kept := index - rf.lastIncludedIndex
			rf.log = append(rf.log[:kept:kept], args.Entries[i:]...)
			break
		}
	}
	rf.persist()
	reply.Success = true
	if newCommit := min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)); newCommit > rf.commitIndex {
		rf.commitIndex = newCommit
		rf.committed.Broadcast()
	}
}

// Log compaction (§7).

type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

type InstallSnapshotReply struct {
	Term int
}

// Snapshot replaces the entries through index, which the service has applied, with a snapshot.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.lastIncludedIndex {
		rf.compact(index, rf.entry(index).Term, snapshot)
	}
}

// compact stores a snapshot. It keeps the later entries only if the log has the snapshot's last one.
func (rf *Raft) compact(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if index >= rf.lastIncludedIndex && index < rf.lastIndex() && rf.entry(index).Term == term {
		log = append(log, rf.log[index+1-rf.lastIncludedIndex:]...)
	}
	rf.log, rf.lastIncludedIndex, rf.snapshot = log, index, snapshot
	rf.persist()
}

func (rf *Raft) sendSnapshot(i int) {
	args := InstallSnapshotArgs{rf.currentTerm, rf.me, rf.lastIncludedIndex, rf.log[0].Term, rf.snapshot}
	var reply InstallSnapshotReply
	go rf.call(i, "InstallSnapshot", &args, &reply, func() {
		rf.updateTerm(reply.Term)
		if rf.role == Leader && rf.currentTerm == args.Term {
			rf.matchIndex[i] = max(rf.matchIndex[i], args.LastIncludedIndex)
			rf.nextIndex[i] = rf.matchIndex[i] + 1
		}
	})
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.updateTerm(args.Term)
	reply.Term = rf.currentTerm
	if args.Term < rf.currentTerm {
		return
	}
	rf.becomeFollower()
	if args.LastIncludedIndex > rf.commitIndex {
		rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commitIndex = args.LastIncludedIndex
		rf.committed.Broadcast()
	}
}
