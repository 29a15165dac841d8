// This file is a minimal Raft server for the test vector runner. Replace it with your own
// implementation. Set RAFT_BUG=TruncatesWithoutConflict to inject a bug that truncates matching
// entries.
package main

import (
	"encoding/json"
	"os"
	"slices"
)

var hasBug = os.Getenv("RAFT_BUG") == "TruncatesWithoutConflict"

type fields = map[string]any

type entry struct {
	Term  int    `json:"term"`
	Value string `json:"value"`
}

type server struct {
	id           string
	peers        []string
	sent         []fields
	timerReset   bool
	Role         string         `json:"role"`
	CurrentTerm  int            `json:"currentTerm"`
	VotedFor     *string        `json:"votedFor"`
	Log          []entry        `json:"log"`
	CommitIndex  int            `json:"commitIndex"`
	LastApplied  int            `json:"lastApplied"`
	VotesGranted []string       `json:"votesGranted"`
	NextIndex    map[string]int `json:"nextIndex"`
	MatchIndex   map[string]int `json:"matchIndex"`
}

type message struct {
	Type, Source                                        string
	Term, LastLogIndex, LastLogTerm                     int
	PrevLogIndex, PrevLogTerm, LeaderCommit, MatchIndex int
	VoteGranted, Success                                bool
	Entries                                             []entry
}

type input struct {
	Action  string
	Message *message
	Args    struct {
		J, V string
		N    int
	}
}

func (s *server) termAt(index int) int {
	if index < 1 || index > len(s.Log) {
		return 0
	}
	return s.Log[index-1].Term
}

func (s *server) send(kind, dest string, m fields) {
	m["type"], m["source"], m["dest"], m["term"] = kind, s.id, dest, s.CurrentTerm
	s.sent = append(s.sent, m)
}

func (s *server) appendEntries(m *message) fields {
	if m.Term == s.CurrentTerm {
		s.Role, s.timerReset = "Follower", true
	}
	if m.Term < s.CurrentTerm || s.termAt(m.PrevLogIndex) != m.PrevLogTerm {
		return fields{"success": false, "matchIndex": 0}
	}
	last := m.PrevLogIndex + len(m.Entries)
	if hasBug {
		s.Log = s.Log[:m.PrevLogIndex]
	}
	for k, e := range m.Entries {
		if keep := m.PrevLogIndex + k; keep == len(s.Log) || s.Log[keep].Term != e.Term {
			s.Log = append(s.Log[:keep], e)
		}
	}
	s.CommitIndex = max(s.CommitIndex, min(m.LeaderCommit, last))
	return fields{"success": true, "matchIndex": last}
}

func (s *server) receive(m *message) {
	if m.Term > s.CurrentTerm {
		s.CurrentTerm, s.VotedFor, s.Role = m.Term, nil, "Follower"
	}
	current, from := m.Term == s.CurrentTerm, m.Source
	switch {
	case m.Type == "RequestVoteRequest":
		upToDate := slices.Compare([]int{m.LastLogTerm, m.LastLogIndex}, []int{s.termAt(len(s.Log)), len(s.Log)}) >= 0
		grant := current && upToDate && (s.VotedFor == nil || *s.VotedFor == from)
		if grant {
			s.VotedFor, s.timerReset = &from, true
		}
		s.send("RequestVoteResponse", from, fields{"voteGranted": grant})
	case m.Type == "RequestVoteResponse" && current && m.VoteGranted && !slices.Contains(s.VotesGranted, from):
		s.VotesGranted = append(s.VotesGranted, from)
		slices.Sort(s.VotesGranted)
	case m.Type == "AppendEntriesRequest":
		s.send("AppendEntriesResponse", from, s.appendEntries(m))
	case m.Type == "AppendEntriesResponse" && current && s.Role == "Leader":
		if m.Success {
			s.MatchIndex[from] = max(s.MatchIndex[from], m.MatchIndex)
		} else {
			s.NextIndex[from]--
		}
		s.NextIndex[from] = max(s.NextIndex[from], s.MatchIndex[from]+1)
	}
}

func (s *server) handleInput(in input) {
	isLeader, to := s.Role == "Leader", in.Args.J
	previous, isPeer := s.NextIndex[to]-1, slices.Contains(s.peers, to)
	switch {
	case in.Message != nil:
		s.receive(in.Message)
	case in.Action == "Timeout" && !isLeader:
		s.Role, s.CurrentTerm, s.VotedFor, s.VotesGranted = "Candidate", s.CurrentTerm+1, &s.id, []string{s.id}
		s.timerReset = true
	case in.Action == "ClientRequest" && isLeader:
		s.Log = append(s.Log, entry{s.CurrentTerm, in.Args.V})
	case in.Action == "Restart":
		s.Role, s.CommitIndex = "Follower", 0
	case in.Action == "RequestVote" && s.Role == "Candidate" && isPeer:
		s.send("RequestVoteRequest", to, fields{"lastLogIndex": len(s.Log), "lastLogTerm": s.termAt(len(s.Log))})
	case in.Action == "AppendEntries" && isLeader && isPeer && previous+in.Args.N <= len(s.Log):
		s.send("AppendEntriesRequest", to, fields{
			"prevLogIndex": previous, "prevLogTerm": s.termAt(previous),
			"entries": s.Log[previous : previous+in.Args.N], "leaderCommit": s.CommitIndex,
		})
	}
}

// takeInternalActions takes the actions that need no input: becoming leader, advancing commitIndex,
// and applying committed entries.
func (s *server) takeInternalActions() {
	majority := (len(s.peers)+1)/2 + 1
	if s.Role == "Candidate" && len(s.VotesGranted) >= majority {
		s.Role, s.NextIndex, s.MatchIndex = "Leader", map[string]int{}, map[string]int{}
		for _, peer := range s.peers {
			s.NextIndex[peer], s.MatchIndex[peer] = len(s.Log)+1, 0
		}
	}
	for index := s.CommitIndex + 1; s.Role == "Leader" && index <= len(s.Log); index++ {
		copies := 1
		for _, match := range s.MatchIndex {
			if match >= index {
				copies++
			}
		}
		if copies >= majority && s.termAt(index) == s.CurrentTerm {
			s.CommitIndex = index
		}
	}
	s.LastApplied = s.CommitIndex
}

func play(text []byte) []byte {
	vector := decode[struct {
		Server  string
		Servers []string
		Before  *server
		Input   input
	}](text)
	s := vector.Before
	s.id = vector.Server
	s.peers = slices.DeleteFunc(vector.Servers, func(id string) bool { return id == s.id })
	s.handleInput(vector.Input)
	s.takeInternalActions()
	return must(json.Marshal(fields{"after": s, "sent": s.sent, "electionTimerReset": s.timerReset}))
}
