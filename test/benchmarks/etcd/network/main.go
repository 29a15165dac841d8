// This program is the etcd-io/raft contestant of `npm run verify -- network`. Its argument has the
// settings as JSON. It answers each TurnInput on stdin with a TurnOutput on stdout, which
// test/benchmarks/network/Contestant.ts describes.
package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type settings struct {
	// The library's window counts only payloads, so each payload has the size of a whole entry.
	EntryBytes        int
	EntriesPerRequest int
	MaxBytesInFlight  uint64
	HeartbeatTicks    int
	ElectionTicks     int
}

type turnInput struct {
	IsTick     bool
	Completed  []int
	Proposals  int
	StartsRead bool
}

type send struct {
	ID      int `json:"id"`
	From    int `json:"from"`
	To      int `json:"to"`
	Entries int `json:"entries"`
}

type write struct {
	ID     int `json:"id"`
	Server int `json:"server"`
}

type turnOutput struct {
	Sends         []send  `json:"sends"`
	Writes        []write `json:"writes"`
	Applied       [3]int  `json:"applied"`
	HasServedRead bool    `json:"hasServedRead"`
	IsLeader      bool    `json:"isLeader"`
}

type server struct {
	*raft.RawNode
	// The network numbers servers from 0, and the library from 1.
	number  int
	storage *raft.MemoryStorage
	// For each write in progress, oldest first, the messages that wait for it.
	waiting [][]*pb.Message
}

type cluster struct {
	settings
	payload []byte
	servers []*server
	// The function that completes each send and write, by id.
	completions []func()
	output      turnOutput
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (c *cluster) start(number int) *server {
	storage := raft.NewMemoryStorage()
	voters := &pb.ConfState{Voters: []uint64{1, 2, 3}}
	check(storage.ApplySnapshot(&pb.Snapshot{
		Metadata: &pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: voters},
	}))
	// Unlike the window, the size of a request counts the encoded term and index.
	largestEntry := &pb.Entry{Term: new(uint64(1)), Index: new(uint64(1 << 20)), Data: c.payload}
	requestBytes := uint64(c.EntriesPerRequest * proto.Size(largestEntry))
	node, err := raft.NewRawNode(&raft.Config{
		ID:                       uint64(number + 1),
		Storage:                  storage,
		ElectionTick:             c.ElectionTicks,
		HeartbeatTick:            c.HeartbeatTicks,
		AsyncStorageWrites:       true,
		CheckQuorum:              true,
		PreVote:                  true,
		MaxSizePerMsg:            min(requestBytes, c.MaxBytesInFlight),
		MaxInflightBytes:         c.MaxBytesInFlight,
		MaxInflightMsgs:          math.MaxInt32,
		MaxCommittedSizePerReady: math.MaxUint64,
		Logger:                   &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	check(err)
	return &server{RawNode: node, number: number, storage: storage}
}

func (c *cluster) register(complete func()) int {
	c.completions = append(c.completions, complete)
	return len(c.completions) - 1
}

// route passes a server's messages to its disk, its state machine, itself or the network.
func (c *cluster) route(s *server, messages []*pb.Message) {
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
			c.store(s, m)
		case raft.LocalApplyThread:
			for _, entry := range m.GetEntries() {
				if len(entry.GetData()) > 0 {
					c.output.Applied[s.number]++
				}
			}
			c.route(s, m.GetResponses())
		case uint64(s.number + 1):
			check(s.Step(m))
		default:
			to := c.servers[m.GetTo()-1]
			id := c.register(func() { check(to.Step(m)) })
			c.output.Sends = append(c.output.Sends, send{id, s.number, to.number, len(m.GetEntries())})
		}
	}
}

// store handles a MsgStorageAppend. A message without entries needs no sync, but its responses must
// wait for the earlier writes. No server restarts, so the HardState is not stored.
func (c *cluster) store(s *server, m *pb.Message) {
	switch {
	case len(m.GetEntries()) > 0:
		s.waiting = append(s.waiting, m.GetResponses())
		id := c.register(func() {
			check(s.storage.Append(m.GetEntries()))
			c.route(s, s.waiting[0])
			s.waiting = s.waiting[1:]
		})
		c.output.Writes = append(c.output.Writes, write{id, s.number})
	case len(s.waiting) > 0:
		last := len(s.waiting) - 1
		s.waiting[last] = append(s.waiting[last], m.GetResponses()...)
	default:
		c.route(s, m.GetResponses())
	}
}

// propose submits commands in proposals that fill one request each. The library sends only one request
// per proposal, so the rest of a larger proposal would wait for the next response.
func (c *cluster) propose(count int) {
	entries := make([]*pb.Entry, count)
	for k := range entries {
		entries[k] = &pb.Entry{Data: c.payload}
	}
	for batch := range slices.Chunk(entries, c.EntriesPerRequest) {
		check(c.servers[0].Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(uint64(1)), Entries: batch}))
	}
}

func (c *cluster) turn(input turnInput) turnOutput {
	c.output.Sends, c.output.Writes = []send{}, []write{}
	for _, id := range input.Completed {
		c.completions[id]()
	}
	if c.isLeader() {
		c.propose(input.Proposals)
	}
	if input.StartsRead {
		c.servers[0].ReadIndex([]byte("read"))
	}
	for _, s := range c.servers {
		if input.IsTick {
			s.Tick()
		}
		for s.HasReady() {
			ready := s.Ready()
			c.route(s, ready.Messages)
			// Applying takes no time, so the leader has already applied the read index.
			if len(ready.ReadStates) > 0 {
				c.output.HasServedRead = true
			}
		}
	}
	c.output.IsLeader = c.isLeader()
	return c.output
}

func (c *cluster) isLeader() bool {
	return c.servers[0].BasicStatus().RaftState == raft.StateLeader
}

func main() {
	// The library draws its election timeouts from this reader. A fixed seed makes runs repeatable.
	cryptorand.Reader = rand.NewChaCha8([32]byte{})
	var c cluster
	check(json.Unmarshal([]byte(os.Args[1]), &c.settings))
	c.payload = make([]byte, c.EntryBytes)
	c.servers = []*server{c.start(0), c.start(1), c.start(2)}
	check(c.servers[0].Campaign())
	decoder, encoder := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for decoder.More() {
		var input turnInput
		check(decoder.Decode(&input))
		check(encoder.Encode(c.turn(input)))
	}
}
