//! raft-rs 0.7.0 panics if a leader commits an entry after it has applied its own removal.
//! Exits with 1 if the bug occurs, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;
use std::panic::{AssertUnwindSafe, catch_unwind};

fn main() {
    let mut cluster = Cluster::start(2, 2);
    // Node 2 receives the removal and a command, but its responses are delayed.
    cluster.partitioned = vec![2];
    cluster.sent.clear();
    cluster.change(ConfChangeType::RemoveNode, 1);
    cluster.act(1, |node| node.propose(vec![], "new".into()).unwrap());
    for request in std::mem::take(&mut cluster.sent) {
        cluster.act(2, |node| node.step(request).unwrap());
    }

    let outcome = catch_unwind(AssertUnwindSafe(|| {
        for response in std::mem::take(&mut cluster.sent) {
            cluster.act(1, |node| drop(node.step(response)));
        }
    }));
    conclude(outcome.is_err(), "the removed leader panics");
}
