package hashicorp

import (
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// rpcTimeout is how long a caller waits for a response. The request can still be delivered after
// the caller has timed out.
const rpcTimeout = time.Second

// network provides in-memory connections for the library's NetworkTransport. Like TCP, each
// connection delivers its bytes in order until it breaks.
type network struct {
	unreliable atomic.Bool
	segments   atomic.Int64 // number of requests and responses that were delivered

	mu        sync.Mutex
	random    *rand.Rand
	listeners map[raft.ServerAddress]*listener
	minority  map[raft.ServerAddress]bool
}

func newNetwork(seed uint64) *network {
	return &network{random: rand.New(rand.NewPCG(seed, 0)), listeners: map[raft.ServerAddress]*listener{}}
}

// partition separates the given servers from all others, and heals any previous partition.
func (n *network) partition(ids ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.minority = map[raft.ServerAddress]bool{}
	for _, id := range ids {
		n.minority[raft.ServerAddress(id)] = true
	}
}

// delay returns a random duration of at most usual. In an unreliable run, one in 50 can be up to
// worst.
func (n *network) delay(usual, worst time.Duration) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.unreliable.Load() && n.random.IntN(50) == 0 {
		usual = worst
	}
	return 1 + time.Duration(n.random.Int64N(int64(usual)))
}

func (n *network) drops(from, to *listener) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.listeners[from.address] != from || n.minority[from.address] != n.minority[to.address] ||
		n.unreliable.Load() && n.random.IntN(100) == 0
}

// relay copies one direction of a connection with delays, and breaks the connection on a loss.
func (n *network) relay(from, to *listener, source, sink net.Conn) {
	defer sink.Close()
	buffer := make([]byte, 1<<16)
	for {
		size, err := source.Read(buffer)
		if err != nil || n.drops(from, to) {
			return
		}
		time.Sleep(n.delay(10*time.Millisecond, 2*rpcTimeout))
		if _, err := sink.Write(buffer[:size]); err != nil {
			return
		}
		n.segments.Add(1)
	}
}

// listener is the StreamLayer of one server, until that server restarts.
type listener struct {
	network  *network
	address  raft.ServerAddress
	accepted chan net.Conn
	closed   chan struct{}
}

// listen returns a transport with the default settings, which pipelines requests and handles
// heartbeats on the fast path. Earlier transports with this address can no longer send.
func (n *network) listen(id string) *raft.NetworkTransport {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &listener{n, raft.ServerAddress(id), make(chan net.Conn), make(chan struct{})}
	n.listeners[l.address] = l
	return raft.NewNetworkTransport(l, 3, rpcTimeout, io.Discard)
}

func (l *listener) Dial(address raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	l.network.mu.Lock()
	peer := l.network.listeners[address]
	l.network.mu.Unlock()
	client, near := net.Pipe()
	far, server := net.Pipe()
	select {
	case peer.accepted <- server:
	case <-peer.closed:
		return nil, errors.New("connection refused")
	}
	go l.network.relay(l, peer, near, far)
	go l.network.relay(peer, l, far, near)
	return client, nil
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.accepted:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error { close(l.closed); return nil }

func (l *listener) Addr() net.Addr { return &net.UnixAddr{Name: string(l.address)} }
