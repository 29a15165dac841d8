//! raft-io 1.0.0 loses a committed write if two successive leaders each remove a server.

mod cluster;

use cluster::{Cluster, finish, without};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3, 4];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    cluster.must_write(a, "first", &all);

    // A is partitioned, and is asked to remove D. The others elect B, whose log is all committed,
    // so B appends no no-op.
    let rest = without(&all, a);
    let b = cluster.must_elect(1, &rest);
    let (c, d) = (without(&rest, b)[0], without(&rest, b)[1]);
    cluster.step(a, Event::RemoveServer(d), &[a]);

    // The network splits into {A, C} and {B, D}. B has committed nothing in its term, but it
    // accepts a change. Two of {B, C, D} are now a majority.
    cluster.step(b, Event::RemoveServer(a), &[b, d]);
    let is_committed = cluster.write(b, "x", &[b, d]);
    println!("node {b} has committed \"x\": {is_committed}");

    // A learns of B's term from C, and is elected again by two of {A, B, C}.
    let Some(leader) = cluster.elect(&[a, c], 2, &[a, c]) else {
        finish(false, "");
    };
    cluster.must_write(leader, "y", &[a, c]);
    for id in [b, leader] {
        println!("node {id} applied {:?}", cluster.applied[&id]);
    }
    finish(
        is_committed && !cluster.has_applied(leader, "x"),
        "the latest leader lacks the committed write \"x\"",
    );
}
