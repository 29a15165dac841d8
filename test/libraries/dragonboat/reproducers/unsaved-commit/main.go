// This program shows that dragonboat can lose an acknowledged write in a cluster with one voter and
// an observer. The voter runs in a child process, which is killed during a slow disk write.
// The program needs Linux.
//
// It exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/logger"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

const (
	clusterID, voterID, observerID = 1, 1, 2
	slowCommand                    = "third-write"
)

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

// stallDisk makes the next write to the log database block, as a slow disk would. It replaces the
// process's open write-ahead logs with a full pipe.
func stallDisk() {
	var pipe [2]int
	check(syscall.Pipe2(pipe[:], syscall.O_NONBLOCK))
	for err := error(nil); err == nil; {
		_, err = syscall.Write(pipe[1], make([]byte, 4096))
	}
	check(syscall.SetNonblock(pipe[1], false))
	for _, entry := range must(os.ReadDir("/proc/self/fd")) {
		if path, _ := os.Readlink("/proc/self/fd/" + entry.Name()); filepath.Ext(path) == ".log" && entry.Name() != "2" {
			check(syscall.Dup3(pipe[1], must(strconv.Atoi(entry.Name())), 0))
		}
	}
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		os.Exit(2)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func attempt(timeout time.Duration, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return request(ctx)
}

// retry repeats a request until the cluster is ready for it.
func retry(request func(context.Context) error) {
	err := attempt(5*time.Second, request)
	for deadline := time.Now().Add(time.Minute); err != nil && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
		err = attempt(5*time.Second, request)
	}
	check(err)
}

func freeAddress() string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().String()
}

func start(dir, address string, id uint64) *dragonboat.NodeHost {
	host := must(dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir: filepath.Join(dir, fmt.Sprint(id)), RaftAddress: address, RTTMillisecond: 20,
		Expert: config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig()},
	}))
	members := map[uint64]string{}
	if id == voterID {
		members[voterID] = address
	}
	settings := config.Config{ClusterID: clusterID, NodeID: id, ElectionRTT: 10, HeartbeatRTT: 1, IsObserver: id == observerID}
	check(host.StartCluster(members, id == observerID, func(_, _ uint64) sm.IStateMachine { return &list{} }, settings))
	return host
}

// runVoter is the child process. It runs until it is killed or its parent exits.
func runVoter(dir, address, observerAddress string) {
	voter := start(dir, address, voterID)
	retry(func(ctx context.Context) error {
		return voter.SyncRequestAddObserver(ctx, clusterID, observerID, observerAddress, 0)
	})
	fmt.Println("ready")
	_, _ = fmt.Scanln()
	retry(propose(voter, "second-write"))
	stallDisk()
	fmt.Println("stalled")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func propose(host *dragonboat.NodeHost, command string) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := host.SyncPropose(ctx, host.GetNoOPSession(clusterID), []byte(command))
		return err
	}
}

// losesWrite runs the scenario and reports whether an acknowledged write is lost.
func losesWrite(dir string) bool {
	voterAddress, observerAddress := freeAddress(), freeAddress()
	child := exec.Command(must(os.Executable()), dir, voterAddress, observerAddress)
	stdin, lines := must(child.StdinPipe()), bufio.NewScanner(must(child.StdoutPipe()))
	defer stdin.Close()
	await := func(line string) {
		if !lines.Scan() || lines.Text() != line {
			check(fmt.Errorf("the voter printed %q, expected %q", lines.Text(), line))
		}
	}
	child.Stderr = os.Stderr
	check(child.Start())
	await("ready")

	observer := start(dir, observerAddress, observerID)
	retry(propose(observer, "first-write"))
	must(fmt.Fprintln(stdin))
	await("stalled")
	err := attempt(5*time.Second, propose(observer, slowCommand))
	fmt.Printf("SyncPropose(%q) on the observer returned the error %v\n", slowCommand, err)
	check(child.Process.Kill())
	_ = child.Wait()
	observer.Stop()

	voter := start(dir, voterAddress, voterID)
	defer voter.Stop()
	var commands any
	retry(func(ctx context.Context) (err error) {
		commands, err = voter.SyncRead(ctx, clusterID, nil)
		return err
	})
	fmt.Printf("SyncRead on the restarted voter returned %q\n", commands)
	return err == nil && !slices.Contains(commands.([]string), slowCommand)
}

func main() {
	for _, name := range []string{"config", "dragonboat", "logdb", "pebblekv", "raft", "rsm", "transport"} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
	if len(os.Args) == 4 {
		runVoter(os.Args[1], os.Args[2], os.Args[3])
		return
	}
	dir := must(os.MkdirTemp("", "dragonboat"))
	isLost := losesWrite(dir)
	check(os.RemoveAll(dir))
	if isLost {
		fmt.Println("REPRODUCED: an acknowledged write is lost")
		os.Exit(1)
	}
}
