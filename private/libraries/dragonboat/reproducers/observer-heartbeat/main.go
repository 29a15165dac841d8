// This program shows that a leader stops sending heartbeats to observers if it becomes the only voter
// during a read. It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if the setup fails.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	pb "github.com/lni/dragonboat/v3/raftpb"

	"reproducer/cluster"
)

func main() {
	dir, network := cluster.Must(os.MkdirTemp("", "dragonboat")), &cluster.Network{}
	// Only node 1 can win an election.
	isRival := func(m pb.Message) bool { return m.From == 2 && m.Type == pb.RequestVote }
	network.Drop(isRival)
	members := map[uint64]string{1: "node:1", 2: "node:2"}
	leader, follower := cluster.Start(dir, "node:1", 1, members, network), cluster.Start(dir, "node:2", 2, members, network)
	cluster.Retry(func(ctx context.Context) error { return leader.SyncRequestAddObserver(ctx, cluster.ID, 3, "node:3", 0) })
	observer := cluster.Start(dir, "node:3", 3, nil, network)
	cluster.Retry(cluster.Propose(observer, "first-write"))

	// Node 2 confirms no read before it is removed.
	network.Drop(func(m pb.Message) bool { return isRival(m) || m.From == 2 && m.Type == pb.HeartbeatResp })
	_ = cluster.Attempt(time.Second, func(ctx context.Context) error {
		_, err := leader.SyncRead(ctx, cluster.ID, nil)
		return err
	})
	cluster.Retry(func(ctx context.Context) error { return leader.SyncRequestDeleteNode(ctx, cluster.ID, 2, 0) })

	network.Drop(func(pb.Message) bool { return true })
	cluster.Retry(cluster.Propose(leader, "second-write"))
	time.Sleep(time.Second) // The messages about this write are lost.
	network.Drop(nil)

	err := cluster.KeepTrying(15*time.Second, func(context.Context) error {
		if !slices.Contains(cluster.Must(observer.StaleRead(cluster.ID, nil)).([]string), "second-write") {
			return errors.New("the observer lacks the write")
		}
		return nil
	})
	fmt.Println("waiting for the observer returned the error", err)
	leader.Stop()
	follower.Stop()
	observer.Stop()
	cluster.Conclude(dir, err != nil, "the observer does not catch up after the network has healed")
}
