//! raft-io 1.0.0 lets a partitioned node start an election with the pre-vote of a removed node.

mod cluster;

use cluster::{Cluster, finish, setup_failed};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3];
    let mut cluster = Cluster::new(&all);

    // Node 3 grants a pre-vote to node 1, but its response is delayed.
    let mut undelivered = (0..100).flat_map(|_| cluster.step(1, Event::Tick, &[3]));
    let Some((_, pre_vote)) = undelivered.find(|(to, _)| *to == 1) else {
        setup_failed("node 1 requested no pre-vote");
    };
    if cluster.elect(&[2], 0, &all).is_none() {
        setup_failed("node 2 was not elected");
    }
    cluster.step(2, Event::RemoveServer(3), &all);
    cluster.must_write(2, "first", &all);

    // Node 1 times out during a partition, and receives the pre-vote. The partition then heals.
    for _ in 0..100 {
        cluster.step(1, Event::Tick, &[]);
    }
    cluster.step(1, pre_vote, &[]);
    finish(
        !cluster.write(2, "second", &all),
        "a node without a quorum of pre-votes deposes the leader",
    );
}
