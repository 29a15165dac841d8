// This program shows that dragonboat can lose an acknowledged write in a cluster with one voter and
// an observer. The voter runs in a child process, which is killed during a slow disk write.
// The program needs Linux.
//
// It exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.
package main

import (
	"bufio"
	"context"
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

	"reproducer/cluster"
)

const (
	voterID, observerID = 1, 2
	slowCommand         = "third-write"
)

// stallDisk makes the next write to the log database block, as a slow disk would. It replaces the
// process's open write-ahead logs with a full pipe.
func stallDisk() {
	var pipe [2]int
	cluster.Check(syscall.Pipe2(pipe[:], syscall.O_NONBLOCK))
	for err := error(nil); err == nil; {
		_, err = syscall.Write(pipe[1], make([]byte, 4096))
	}
	cluster.Check(syscall.SetNonblock(pipe[1], false))
	for _, entry := range cluster.Must(os.ReadDir("/proc/self/fd")) {
		if path, _ := os.Readlink("/proc/self/fd/" + entry.Name()); filepath.Ext(path) == ".log" && entry.Name() != "2" {
			cluster.Check(syscall.Dup3(pipe[1], cluster.Must(strconv.Atoi(entry.Name())), 0))
		}
	}
}

func freeAddress() string {
	listener := cluster.Must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().String()
}

func startVoter(dir, address string) *dragonboat.NodeHost {
	return cluster.Start(dir, address, voterID, map[uint64]string{voterID: address}, nil)
}

// runVoter is the child process. It runs until it is killed or its parent exits.
func runVoter(dir, address, observerAddress string) {
	voter := startVoter(dir, address)
	cluster.Retry(func(ctx context.Context) error {
		return voter.SyncRequestAddObserver(ctx, cluster.ID, observerID, observerAddress, 0)
	})
	fmt.Println("ready")
	_, _ = fmt.Scanln()
	cluster.Retry(cluster.Propose(voter, "second-write"))
	stallDisk()
	fmt.Println("stalled")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// losesWrite runs the scenario and reports whether an acknowledged write is lost.
func losesWrite(dir string) bool {
	voterAddress, observerAddress := freeAddress(), freeAddress()
	child := exec.Command(cluster.Must(os.Executable()), dir, voterAddress, observerAddress)
	stdin, lines := cluster.Must(child.StdinPipe()), bufio.NewScanner(cluster.Must(child.StdoutPipe()))
	defer stdin.Close()
	await := func(line string) {
		if !lines.Scan() || lines.Text() != line {
			cluster.Check(fmt.Errorf("the voter printed %q, expected %q", lines.Text(), line))
		}
	}
	child.Stderr = os.Stderr
	cluster.Check(child.Start())
	await("ready")

	observer := cluster.Start(dir, observerAddress, observerID, nil, nil)
	cluster.Retry(cluster.Propose(observer, "first-write"))
	cluster.Must(fmt.Fprintln(stdin))
	await("stalled")
	err := cluster.Attempt(5*time.Second, cluster.Propose(observer, slowCommand))
	fmt.Printf("SyncPropose(%q) on the observer returned the error %v\n", slowCommand, err)
	cluster.Check(child.Process.Kill())
	_ = child.Wait()
	observer.Stop()

	voter := startVoter(dir, voterAddress)
	defer voter.Stop()
	var commands any
	cluster.Retry(func(ctx context.Context) (err error) {
		commands, err = voter.SyncRead(ctx, cluster.ID, nil)
		return err
	})
	fmt.Printf("SyncRead on the restarted voter returned %q\n", commands)
	return err == nil && !slices.Contains(commands.([]string), slowCommand)
}

func main() {
	if len(os.Args) == 4 {
		runVoter(os.Args[1], os.Args[2], os.Args[3])
		return
	}
	dir := cluster.Must(os.MkdirTemp("", "dragonboat"))
	cluster.Conclude(dir, losesWrite(dir), "an acknowledged write is lost")
}
