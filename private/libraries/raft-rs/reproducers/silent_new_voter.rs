//! In raft-rs 0.7.0 without `pre_vote` and `check_quorum`, two connected voters out of three commit
//! nothing. Exits with 1 if the bug occurs, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;

fn main() {
    let mut cluster = Cluster::start(2, 3);
    cluster.partitioned = vec![3];
    cluster.change(ConfChangeType::AddNode, 3);

    // Node 2 fails after its vote request has reached node 3, which does not know that it is a voter.
    cluster.partitioned = vec![2];
    cluster.act(2, |node| node.campaign().unwrap());
    let request = cluster.sent.iter().rfind(|m| m.to == 3).unwrap().clone();
    cluster.act(3, |node| node.step(request).unwrap());

    for id in [1, 3].repeat(1000) {
        cluster.act(id, |node| _ = node.tick());
    }
    for id in [1, 3] {
        cluster.act(id, |node| drop(node.propose(vec![], "new".into())));
    }
    conclude(
        cluster.server(1).value != "new",
        "a connected majority commits nothing",
    );
}
