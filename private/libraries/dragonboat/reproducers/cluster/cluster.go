// Package cluster has the setup that the programs share.
package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/logger"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

// ID identifies the Raft cluster.
const ID = 1

func init() {
	for _, name := range []string{"config", "dragonboat", "logdb", "pebblekv", "raft", "rsm", "transport"} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
}

// list is a state machine that keeps every command.
type list struct{ commands []string }

func (l *list) Update(command []byte) (sm.Result, error) {
	l.commands = append(l.commands, string(command))
	return sm.Result{}, nil
}

func (l *list) Lookup(any) (any, error) { return slices.Clone(l.commands), nil }

func (l *list) SaveSnapshot(w io.Writer, _ sm.ISnapshotFileCollection, _ <-chan struct{}) error {
	return json.NewEncoder(w).Encode(l.commands)
}

func (l *list) RecoverFromSnapshot(r io.Reader, _ []sm.SnapshotFile, _ <-chan struct{}) error {
	return json.NewDecoder(r).Decode(&l.commands)
}

func (l *list) Close() error { return nil }

// Start starts one of the initial members, or an observer if members is nil. If network is nil, the
// node uses the default transport.
func Start(dir, address string, id uint64, members map[uint64]string, network config.TransportFactory) *dragonboat.NodeHost {
	host := Must(dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir: filepath.Join(dir, fmt.Sprint(id)), RaftAddress: address, RTTMillisecond: 20,
		Expert: config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig(), TransportFactory: network},
	}))
	settings := config.Config{ClusterID: ID, NodeID: id, ElectionRTT: 10, HeartbeatRTT: 1, IsObserver: members == nil}
	Check(host.StartCluster(members, members == nil, func(_, _ uint64) sm.IStateMachine { return &list{} }, settings))
	return host
}

// Propose returns a request that proposes a command.
func Propose(host *dragonboat.NodeHost, command string) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := host.SyncPropose(ctx, host.GetNoOPSession(ID), []byte(command))
		return err
	}
}

// Attempt makes a request once.
func Attempt(timeout time.Duration, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return request(ctx)
}

// KeepTrying repeats a request until it succeeds or the time is up, and returns its last error.
func KeepTrying(duration time.Duration, request func(context.Context) error) error {
	deadline, err := time.Now().Add(duration), Attempt(5*time.Second, request)
	for err != nil && time.Now().Before(deadline) {
		time.Sleep(100 * time.Millisecond)
		err = Attempt(5*time.Second, request)
	}
	return err
}

// Retry repeats a request of the setup until the cluster is ready for it.
func Retry(request func(context.Context) error) { Check(KeepTrying(time.Minute, request)) }

// Check exits with 2 if err is not nil.
func Check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		os.Exit(2)
	}
}

// Must returns value, or exits with 2 if err is not nil.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}

// Conclude deletes the nodes' directory, and exits with 1 if the bug has occurred.
func Conclude(dir string, hasOccurred bool, symptom string) {
	Check(os.RemoveAll(dir))
	if hasOccurred {
		fmt.Println("REPRODUCED:", symptom)
		os.Exit(1)
	}
}
