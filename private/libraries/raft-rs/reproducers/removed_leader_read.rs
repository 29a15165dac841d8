//! raft-rs 0.7.0 serves a stale read with `ReadOnlyOption::Safe` on a leader that has been removed.
//! No message is lost or delayed. Exits with 1 if the bug occurs, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;

fn main() {
    let mut cluster = Cluster::start(2, 2);
    cluster.change(ConfChangeType::RemoveNode, 1);
    cluster.act(2, |node| node.campaign().unwrap());
    cluster.write(2, "new");

    cluster.act(1, |node| node.read_index(b"read".to_vec()));
    let server = cluster.server(1);
    let can_read = server.can_read(b"read");
    println!("node 1 has {:?}, may read: {can_read}", server.value);
    conclude(
        can_read && server.value != "new",
        "a read misses a committed write",
    );
}
