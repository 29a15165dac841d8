// Package reproducers shows bugs in hashicorp/raft 1.8.0 through its public API. Run one test at a
// time. It prints REPRODUCED and exits with 1 if its bug occurs, and exits with 2 if its setup fails.
//
// The servers use the library's NetworkTransport over in-memory connections, in the virtual time of
// testing/synctest.
package reproducers

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A link decides whether a request or, after it was handled, its response is delivered. It can
// block to delay the message.
type link func(from, to string, message any) bool

type cluster struct {
	nodes map[string]*node
	link  atomic.Value
}

type node struct {
	*raft.Raft
	id        string
	config    *raft.Config
	fsm       *raft.MockFSM
	logs      raft.LogStore
	stable    raft.StableStore
	transport *raft.NetworkTransport
	accepted  chan net.Conn
}

// newCluster starts voters with the default settings, except for the changes that setup makes.
func newCluster(ids []string, delivers link, setup func(*node)) *cluster {
	c := &cluster{nodes: map[string]*node{}}
	c.link.Store(delivers)
	var members raft.Configuration
	for _, id := range ids {
		n := &node{id: id, config: raft.DefaultConfig(), logs: raft.NewInmemStore(), stable: raft.NewInmemStore(), accepted: make(chan net.Conn)}
		n.config.LocalID, n.config.LogOutput = raft.ServerID(id), io.Discard
		setup(n)
		c.nodes[id] = n
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	for _, n := range c.nodes {
		c.start(n)
		must(n.BootstrapCluster(members).Error())
	}
	return c
}

func (c *cluster) start(n *node) {
	n.fsm = &raft.MockFSM{}
	n.transport = raft.NewNetworkTransport(stream{c, n, make(chan struct{})}, 3, 10*time.Second, io.Discard)
	var err error
	n.Raft, err = raft.NewRaft(n.config, n.fsm, n.logs, n.stable, raft.NewInmemSnapshotStore(), transport{n.transport, c})
	must(err)
}

func (c *cluster) setLink(delivers link) { c.link.Store(delivers) }

func (n *node) stop() {
	must(n.Shutdown().Error())
	n.transport.CloseStreams()
}

func (n *node) applied() string { return fmt.Sprintf("%s", n.fsm.Logs()) }

func (n *node) leads() bool { return n.State() == raft.Leader }

// finish prints the commands that each FSM has applied, and exits with 1 if the bug has occurred.
func (c *cluster) finish(hasOccurred bool, bug string) {
	for id := 'A'; c.nodes[string(id)] != nil; id++ {
		fmt.Printf("%c applied %s\n", id, c.nodes[string(id)].applied())
	}
	if hasOccurred {
		fmt.Println("REPRODUCED:", bug)
		os.Exit(1)
	}
	var stopping sync.WaitGroup
	for _, n := range c.nodes {
		stopping.Go(n.stop)
	}
	stopping.Wait()
	time.Sleep(time.Minute) // let the connections close
}

func must(err error) {
	if err != nil {
		fmt.Println("setup failed:", err)
		os.Exit(2)
	}
}

func await(event string, hasHappened func() bool) {
	for start := time.Now(); !hasHappened(); time.Sleep(time.Millisecond) {
		if time.Since(start) > time.Minute {
			must(errors.New("timed out waiting until " + event))
		}
	}
}

func isAppend(message any) bool {
	_, ok := message.(*raft.AppendEntriesRequest)
	return ok
}

func isCampaign(message any) bool {
	switch message.(type) {
	case *raft.RequestPreVoteRequest, *raft.RequestVoteRequest:
		return true
	}
	return false
}

// transport passes the messages of a NetworkTransport through the cluster's link.
type transport struct {
	*raft.NetworkTransport
	cluster *cluster
}

func (t transport) call(to raft.ServerID, request, response any, send func() error) error {
	from, lost := string(t.LocalAddr()), errors.New("message lost")
	if !t.cluster.link.Load().(link)(from, string(to), request) {
		return lost
	}
	err := send()
	if err == nil && !t.cluster.link.Load().(link)(string(to), from, response) {
		return lost
	}
	return err
}

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.call(id, m, resp, func() error { return t.NetworkTransport.AppendEntries(id, to, m, resp) })
}

func (t transport) RequestVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.call(id, m, resp, func() error { return t.NetworkTransport.RequestVote(id, to, m, resp) })
}

func (t transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.call(id, m, resp, func() error { return t.NetworkTransport.RequestPreVote(id, to, m, resp) })
}

// AppendEntriesPipeline turns off pipelining, which would bypass the link.
func (t transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// stream is an in-memory StreamLayer.
type stream struct {
	cluster *cluster
	node    *node
	closed  chan struct{}
}

func (s stream) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case s.cluster.nodes[string(address)].accepted <- server:
		time.AfterFunc(time.Minute, func() { client.Close() })
		return client, nil
	case <-time.After(timeout):
		return nil, os.ErrDeadlineExceeded
	}
}

func (s stream) Accept() (net.Conn, error) {
	select {
	case conn := <-s.node.accepted:
		return conn, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

func (s stream) Close() error { close(s.closed); return nil }

func (s stream) Addr() net.Addr { return &net.UnixAddr{Name: s.node.id} }
