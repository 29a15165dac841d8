package hashicorp

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// How long a caller waits for its answer. A request may arrive later than that.
const patience = 200 * time.Millisecond

type network struct {
	unreliable atomic.Bool
	calls      atomic.Int64 // that were answered

	mu       sync.Mutex
	random   *rand.Rand
	inboxes  map[raft.ServerAddress]chan raft.RPC
	isolated raft.ServerAddress
}

func newNetwork(seed uint64) *network {
	return &network{random: rand.New(rand.NewPCG(seed, 0)), inboxes: map[raft.ServerAddress]chan raft.RPC{}}
}

// Cuts one server off from all others, and no other any more.
func (n *network) cutOff(id string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isolated = raft.ServerAddress(id)
}

// Takes as long as a message does, and returns where it arrives: nil if it is lost.
func (n *network) travel(from, to raft.ServerAddress) chan raft.RPC {
	n.mu.Lock()
	inbox, longest, chance := n.inboxes[to], 10*time.Millisecond, n.random.IntN(100)
	if from == n.isolated || to == n.isolated || n.unreliable.Load() && chance < 3 {
		inbox = nil
	} else if n.unreliable.Load() && chance < 6 {
		longest = 5 * patience
	}
	delay := 1 + time.Duration(n.random.Int64N(int64(longest)))
	n.mu.Unlock()
	time.Sleep(delay)
	return inbox
}

// The Transport of one server. The library's own knows its address.
type socket struct {
	*raft.InmemTransport
	network *network
	inbox   chan raft.RPC
}

func (n *network) plug(id string) socket {
	n.mu.Lock()
	defer n.mu.Unlock()
	address, own := raft.NewInmemTransport(raft.ServerAddress(id))
	n.inboxes[address] = make(chan raft.RPC)
	return socket{own, n, n.inboxes[address]}
}

func call[Request, Response any](s socket, to raft.ServerAddress, request Request, response *Response, data io.Reader) error {
	handled, returned := make(chan raft.RPCResponse, 1), make(chan raft.RPCResponse, 1)
	go func() {
		select {
		case s.network.travel(s.LocalAddr(), to) <- raft.RPC{Command: &request, Reader: data, RespChan: handled}:
		case <-time.After(patience):
		}
		if answer := await(handled); answer.Error == nil && s.network.travel(to, s.LocalAddr()) != nil {
			returned <- answer
		}
	}()
	answer := await(returned)
	if answer.Error == nil {
		s.network.calls.Add(1)
		*response = *answer.Response.(*Response)
	}
	return answer.Error
}

func await(answers chan raft.RPCResponse) raft.RPCResponse {
	select {
	case answer := <-answers:
		return answer
	case <-time.After(patience):
		return raft.RPCResponse{Error: errors.New("no answer")}
	}
}

func (s socket) Consumer() <-chan raft.RPC { return s.inbox }

func (s socket) AppendEntries(_ raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	return call(s, to, *m, answer, nil)
}

func (s socket) RequestVote(_ raft.ServerID, to raft.ServerAddress, m *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	return call(s, to, *m, answer, nil)
}

func (s socket) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, m *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	return call(s, to, *m, answer, nil)
}

func (s socket) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, m *raft.TimeoutNowRequest, answer *raft.TimeoutNowResponse) error {
	return call(s, to, *m, answer, nil)
}

func (s socket) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, m *raft.InstallSnapshotRequest, answer *raft.InstallSnapshotResponse, data io.Reader) error {
	whole, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	return call(s, to, *m, answer, bytes.NewReader(whole))
}
