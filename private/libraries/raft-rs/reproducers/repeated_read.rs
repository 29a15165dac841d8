//! raft-rs 0.7.0 serves a stale read with `ReadOnlyOption::Safe` if a forwarded read arrives twice.
//! Exits with 1 if the bug occurs, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;

fn main() {
    let mut cluster = Cluster::start(3, 3);
    // Node 2 completes a read. The network keeps a copy of its request and of a heartbeat response.
    cluster.act(2, |node| node.read_index(b"first".to_vec()));
    let delayed = [MessageType::MsgReadIndex, MessageType::MsgHeartbeatResponse].map(|kind| {
        cluster
            .sent
            .iter()
            .rfind(|m| m.msg_type == kind)
            .unwrap()
            .clone()
    });

    cluster.partitioned = vec![1];
    cluster.act(2, |node| node.campaign().unwrap());
    cluster.write(2, "new");

    cluster.act(1, |node| node.read_index(b"second".to_vec()));
    for message in delayed {
        cluster.act(1, |node| node.step(message).unwrap());
    }
    let server = cluster.server(1);
    let can_read = server.can_read(b"second");
    println!("node 1 has {:?}, may read: {can_read}", server.value);
    conclude(
        can_read && server.value != "new",
        "a read misses a committed write",
    );
}
