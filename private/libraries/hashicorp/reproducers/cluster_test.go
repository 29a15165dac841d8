// Package reproducers shows bugs in hashicorp/raft 1.8.0 through its public API. Run one test at a
// time. It prints REPRODUCED and exits with 1 if its bug occurs, and exits with 2 if its setup fails.
//
// The servers use the library's NetworkTransport over in-memory connections, in the virtual time of
// testing/synctest.
package reproducers

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A link decides whether a request or, after it was handled, its response is delivered. It can
// block to delay the message.
type link func(from, to string, message any) bool

// rpcTimeout is how long a transport waits for a response.
const rpcTimeout = 10 * time.Second

type cluster struct {
	nodes map[string]*node
	link  atomic.Value
}

type node struct {
	*raft.Raft
	id        string
	joins     bool // the server is not in the initial configuration
	config    *raft.Config
	fsm       *raft.MockFSM
	logs      raft.LogStore
	stable    raft.StableStore
	snapshots raft.SnapshotStore
	transport *raft.NetworkTransport
	accepted  chan net.Conn
}

// newCluster starts servers with the default settings, except for the changes that setup makes.
func newCluster(ids []string, delivers link, setup func(*node)) *cluster {
	c := &cluster{nodes: map[string]*node{}}
	c.link.Store(delivers)
	var members raft.Configuration
	for _, id := range ids {
		n := &node{id: id, config: raft.DefaultConfig(), logs: raft.NewInmemStore(), stable: raft.NewInmemStore()}
		n.snapshots, n.accepted = raft.NewInmemSnapshotStore(), make(chan net.Conn)
		n.config.LocalID, n.config.LogOutput = raft.ServerID(id), io.Discard
		setup(n)
		c.nodes[id] = n
		if !n.joins {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		}
	}
	for _, n := range c.nodes {
		if c.start(n); !n.joins {
			must(n.BootstrapCluster(members).Error())
		}
	}
	return c
}

func (c *cluster) start(n *node) {
	n.fsm = &raft.MockFSM{}
	n.transport = raft.NewNetworkTransport(stream{c, n, make(chan struct{})}, 3, rpcTimeout, io.Discard)
	var err error
	n.Raft, err = raft.NewRaft(n.config, n.fsm, n.logs, n.stable, n.snapshots, transport{n.transport, c})
	must(err)
}

func (c *cluster) setLink(delivers link) { c.link.Store(delivers) }

func (n *node) stop() {
	must(n.Shutdown().Error())
	n.transport.CloseStreams()
}

// fill commits the given number of empty commands.
func (n *node) fill(count uint64) {
	for range count {
		n.Apply(nil, 0)
	}
	must(n.Barrier(0).Error())
}

// applied lists the commands in the FSM, except for the empty ones.
func (n *node) applied() string {
	return fmt.Sprintf("%s", slices.DeleteFunc(slices.Clone(n.fsm.Logs()), func(command []byte) bool { return len(command) == 0 }))
}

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

// among returns a link that connects only the servers within each group, such as "AB". Only the
// given candidates can ask for votes.
func among(candidates string, groups ...string) link {
	return func(from, to string, message any) bool {
		hasBoth := func(group string) bool { return strings.Contains(group, from) && strings.Contains(group, to) }
		return slices.ContainsFunc(groups, hasBoth) && (!isCampaign(message) || strings.Contains(candidates, from))
	}
}

func isSnapshot(message any) bool {
	_, ok := message.(*raft.InstallSnapshotRequest)
	return ok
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

// InstallSnapshot times out if the link delays the request for too long. As with bytes that TCP has
// accepted, the request can still arrive afterward.
func (t transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, m *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	content, err := io.ReadAll(data)
	must(err)
	var response raft.InstallSnapshotResponse
	result := make(chan error, 1)
	go func() {
		result <- t.call(id, m, &response, func() error {
			return t.NetworkTransport.InstallSnapshot(id, to, m, &response, bytes.NewReader(content))
		})
	}()
	select {
	case err := <-result:
		*resp = response
		return err
	case <-time.After(rpcTimeout):
		return os.ErrDeadlineExceeded
	}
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
