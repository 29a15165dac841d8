// This program shows that a cluster elects no leader if it needs the vote of an observer that has
// missed its own promotion. It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if the
// setup fails.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	pb "github.com/lni/dragonboat/v3/raftpb"

	"reproducer/cluster"
)

func main() {
	dir, network := cluster.Must(os.MkdirTemp("", "dragonboat")), &cluster.Network{}
	members := map[uint64]string{1: "node:1"}
	voter := cluster.Start(dir, "node:1", 1, members, network)
	cluster.Retry(func(ctx context.Context) error { return voter.SyncRequestAddObserver(ctx, cluster.ID, 2, "node:2", 0) })
	observer := cluster.Start(dir, "node:2", 2, nil, network)
	cluster.Retry(cluster.Propose(observer, "first-write"))

	network.Drop(func(pb.Message) bool { return true })
	cluster.Check(cluster.Attempt(time.Minute, func(ctx context.Context) error {
		return voter.SyncRequestAddNode(ctx, cluster.ID, 2, "node:2", 0)
	}))
	voter.Stop()
	voter = cluster.Start(dir, "node:1", 1, members, network)
	network.Drop(nil)

	err := cluster.KeepTrying(15*time.Second, cluster.Propose(voter, "second-write"))
	fmt.Println("SyncPropose after the restart returned the error", err)
	voter.Stop()
	observer.Stop()
	cluster.Conclude(dir, err != nil, "both nodes are up and connected, but no leader is elected")
}
