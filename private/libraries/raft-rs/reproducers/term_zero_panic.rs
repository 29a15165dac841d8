//! raft-rs 0.7.0 panics when it denies a pre-vote after a crash between its first entry and its first
//! hard state. Exits with 1 if the bug occurs.

mod cluster;

use cluster::{Cluster, conclude};
use raft::prelude::*;
use std::panic::{AssertUnwindSafe, catch_unwind};

fn main() {
    let mut cluster = Cluster::new(3, 3);
    cluster.partitioned = vec![3];
    cluster.server(1).node.raft.pre_vote = true;
    cluster.act(1, |node| node.campaign().unwrap());
    let [append, pre_vote] = [MessageType::MsgAppend, MessageType::MsgRequestPreVote].map(|kind| {
        let is_delayed = |m: &&Message| m.to == 3 && m.msg_type == kind;
        cluster.sent.iter().find(is_delayed).unwrap().clone()
    });

    cluster.server(3).crashes_before_hard_state = true;
    cluster.act(3, |node| node.step(append).unwrap());
    let result = catch_unwind(AssertUnwindSafe(|| cluster.server(3).node.step(pre_vote)));
    conclude(result.is_err(), "a delayed pre-vote request causes a panic");
}
