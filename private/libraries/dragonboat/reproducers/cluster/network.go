package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/raftio"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

// Network is a transport within one process. It delivers messages in order, unless it drops them.
type Network struct {
	mu       sync.Mutex
	isLost   func(pb.Message) bool
	handlers sync.Map // address -> raftio.MessageHandler
}

// Drop makes the network lose the messages that isLost selects. With nil, it loses none.
func (n *Network) Drop(isLost func(pb.Message) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isLost = isLost
}

func (n *Network) Create(host config.NodeHostConfig, handler raftio.MessageHandler, _ raftio.ChunkHandler) raftio.ITransport {
	n.handlers.Store(host.RaftAddress, handler)
	return n
}

func (n *Network) Validate(string) bool { return true }
func (n *Network) Name() string         { return "in-process" }
func (n *Network) Start() error         { return nil }
func (n *Network) Stop()                {}

func (n *Network) GetConnection(_ context.Context, target string) (raftio.IConnection, error) {
	return connection{n, target}, nil
}

func (n *Network) GetSnapshotConnection(context.Context, string) (raftio.ISnapshotConnection, error) {
	return nil, errors.New("these programs take no snapshots")
}

type connection struct {
	network *Network
	target  string
}

func (c connection) Close() {}

func (c connection) SendMessageBatch(batch pb.MessageBatch) error {
	var received pb.MessageBatch
	Check(received.Unmarshal(Must(batch.Marshal())))
	c.network.mu.Lock()
	if c.network.isLost != nil {
		received.Requests = slices.DeleteFunc(received.Requests, c.network.isLost)
	}
	c.network.mu.Unlock()
	if handler, isUp := c.network.handlers.Load(c.target); isUp {
		handler.(raftio.MessageHandler)(received)
	}
	return nil
}
