//! raft-rs 0.7.0 can lose a committed write after a crash between writing the entries and the hard
//! state of a `Ready`. Exits with 1 if the bug occurs, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;

/// Crashes node 2 between the two writes of a `Ready`, or else after both of them.
fn loses_write(is_between_writes: bool) -> bool {
    println!("crash between the writes: {is_between_writes}");
    let mut cluster = Cluster::start(3, 5);
    cluster.partitioned = vec![2];
    cluster.change(ConfChangeType::AddNode, 4);
    cluster.change(ConfChangeType::AddNode, 5);

    // Node 2 receives both changes in one MsgAppend, whose commit index covers them.
    cluster.partitioned = vec![];
    cluster.server(2).crashes_before_hard_state = is_between_writes;
    cluster.act(1, RawNode::ping);
    cluster.server(2).restart();

    cluster.partitioned = vec![2, 3];
    cluster.write(1, "new");
    cluster.act(2, |node| node.campaign().unwrap());
    let [one, two] = [1, 2].map(|id| {
        let server = cluster.server(id);
        let (role, applied) = (server.node.raft.state, server.node.raft.raft_log.applied);
        println!(
            "node {id}: {role:?}, applied index {applied}, value {:?}",
            server.value
        );
        applied
    });
    two >= one && cluster.server(2).value != "new"
}

fn main() {
    if loses_write(false) {
        eprintln!("setup failed: expected that an atomic write is safe");
        std::process::exit(2);
    }
    conclude(
        loses_write(true),
        "two nodes have applied different entries at the same index",
    );
}
