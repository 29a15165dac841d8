// Package raft is a sample lab solution that follows Figure 2 of the Raft paper.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sync"
	"time"

	"lab/labrpc"
)

// ApplyMsg delivers a committed command to the service.
type ApplyMsg struct {
	Command      interface{}
	CommandIndex int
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
	log         []Entry // log[0] is a dummy entry, so indexes start at 1
	commitIndex int
	lastApplied int
	nextIndex   []int
	matchIndex  []int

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
	return len(rf.log) - 1, rf.currentTerm, true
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
	for _, value := range []interface{}{rf.currentTerm, rf.votedFor, rf.log} {
		if err := encoder.Encode(value); err != nil {
			panic(err)
		}
	}
	rf.persister.Save(state.Bytes())
}

func (rf *Raft) readPersist(state []byte) {
	if len(state) == 0 {
		return
	}
	decoder := gob.NewDecoder(bytes.NewReader(state))
	for _, value := range []interface{}{&rf.currentTerm, &rf.votedFor, &rf.log} {
		if err := decoder.Decode(value); err != nil {
			panic(err)
		}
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
		for rf.lastApplied == rf.commitIndex && !rf.dead {
			rf.committed.Wait()
		}
		if rf.dead {
			close(rf.applyCh)
			return
		}
		rf.lastApplied++
		message := ApplyMsg{rf.log[rf.lastApplied].Command, rf.lastApplied}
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
	last := len(rf.log) - 1
	args := RequestVoteArgs{rf.currentTerm, rf.me, last, rf.log[last].Term}
	for i := range rf.peers {
		if i != rf.me {
			go rf.requestVote(i, args)
		}
	}
}

func (rf *Raft) requestVote(i int, args RequestVoteArgs) {
	var reply RequestVoteReply
	if !rf.peers[i].Call("Raft.RequestVote", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.updateTerm(reply.Term)
	if rf.role != Candidate || rf.currentTerm != args.Term || !reply.VoteGranted {
		return
	}
	rf.votes++
	if rf.votes > len(rf.peers)/2 {
		rf.role = Leader
		for j := range rf.peers {
			rf.nextIndex[j] = len(rf.log)
			rf.matchIndex[j] = 0
		}
		rf.sendEntries()
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.updateTerm(args.Term)
	last := len(rf.log) - 1
	upToDate := args.LastLogTerm > rf.log[last].Term ||
		args.LastLogTerm == rf.log[last].Term && args.LastLogIndex >= last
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
}

func (rf *Raft) sendEntries() {
	for i := range rf.peers {
		if i != rf.me {
			previous := rf.nextIndex[i] - 1
			entries := append([]Entry{}, rf.log[previous+1:]...)
			go rf.append(i, AppendEntriesArgs{rf.currentTerm, rf.me, previous, rf.log[previous].Term, entries, rf.commitIndex})
		}
	}
}

func (rf *Raft) append(i int, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !rf.peers[i].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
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
	for n := len(rf.log) - 1; n > rf.commitIndex && rf.log[n].Term == rf.currentTerm; n-- {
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
	reply.Term = rf.currentTerm
	if args.Term < rf.currentTerm {
		return
	}
	rf.role = Follower
	rf.restartTimer()
	if args.PrevLogIndex >= len(rf.log) || rf.log[args.PrevLogIndex].Term != args.PrevLogTerm {
		return
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index >= len(rf.log) || rf.log[index].Term != entry.Term {
			rf.log = append(rf.log[:index:index], args.Entries[i:]...)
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
