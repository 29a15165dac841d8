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

// rpcTimeout is how long a caller waits for a response. The request can still be delivered after
// the caller has timed out.
const rpcTimeout = 200 * time.Millisecond

type network struct {
	unreliable atomic.Bool
	calls      atomic.Int64 // number of RPCs that received a response

	mu       sync.Mutex
	random   *rand.Rand
	inboxes  map[raft.ServerAddress]chan raft.RPC
	isolated raft.ServerAddress
}

func newNetwork(seed uint64) *network {
	return &network{random: rand.New(rand.NewPCG(seed, 0)), inboxes: map[raft.ServerAddress]chan raft.RPC{}}
}

// isolate partitions one server from all others and heals any previous partition. An empty id only
// heals the partition.
func (n *network) isolate(id string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isolated = raft.ServerAddress(id)
}

// transmit sleeps for a random network delay and returns the recipient's inbox, or nil if the
// message is lost.
func (n *network) transmit(from, to raft.ServerAddress) chan raft.RPC {
	n.mu.Lock()
	inbox, maxDelay, chance := n.inboxes[to], 10*time.Millisecond, n.random.IntN(100)
	if from == n.isolated || to == n.isolated || n.unreliable.Load() && chance < 3 {
		inbox = nil
	} else if n.unreliable.Load() && chance < 6 {
		maxDelay = 5 * rpcTimeout
	}
	delay := 1 + time.Duration(n.random.Int64N(int64(maxDelay)))
	n.mu.Unlock()
	time.Sleep(delay)
	return inbox
}

// socket is one server's Transport. The embedded InmemTransport provides the address methods.
type socket struct {
	*raft.InmemTransport
	network *network
	inbox   chan raft.RPC
}

func (n *network) newSocket(id string) socket {
	n.mu.Lock()
	defer n.mu.Unlock()
	address, inmem := raft.NewInmemTransport(raft.ServerAddress(id))
	n.inboxes[address] = make(chan raft.RPC)
	return socket{inmem, n, n.inboxes[address]}
}

func call[Request, Response any](s socket, to raft.ServerAddress, request Request, response *Response, data io.Reader) error {
	handled, returned := make(chan raft.RPCResponse, 1), make(chan raft.RPCResponse, 1)
	go func() {
		select {
		case s.network.transmit(s.LocalAddr(), to) <- raft.RPC{Command: &request, Reader: data, RespChan: handled}:
		case <-time.After(rpcTimeout):
		}
		if resp := await(handled); resp.Error == nil && s.network.transmit(to, s.LocalAddr()) != nil {
			returned <- resp
		}
	}()
	resp := await(returned)
	if resp.Error == nil {
		s.network.calls.Add(1)
		*response = *resp.Response.(*Response)
	}
	return resp.Error
}

func await(responses chan raft.RPCResponse) raft.RPCResponse {
	select {
	case resp := <-responses:
		return resp
	case <-time.After(rpcTimeout):
		return raft.RPCResponse{Error: errors.New("RPC timed out")}
	}
}

func (s socket) Consumer() <-chan raft.RPC { return s.inbox }

func (s socket) AppendEntries(_ raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return call(s, to, *m, resp, nil)
}

func (s socket) RequestVote(_ raft.ServerID, to raft.ServerAddress, m *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return call(s, to, *m, resp, nil)
}

func (s socket) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, m *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return call(s, to, *m, resp, nil)
}

func (s socket) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, m *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return call(s, to, *m, resp, nil)
}

func (s socket) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, m *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	snapshot, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	return call(s, to, *m, resp, bytes.NewReader(snapshot))
}
