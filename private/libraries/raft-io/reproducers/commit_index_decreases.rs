//! raft-io 1.0.0 lowers a follower's commit index when the leader resends a batch.

mod cluster;

use cluster::{Cluster, finish, setup_failed, without};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3];
    let mut cluster = Cluster::new(&all);
    let leader = cluster.must_elect(0, &all);
    let follower = without(&all, leader)[0];
    for _ in 0..200 {
        cluster.step(leader, Event::Propose("x".into()), &without(&all, follower));
    }

    // The follower catches up in batches of 64 entries, and then receives the first batch again.
    let mut ticks =
        (0..10).flat_map(|_| cluster.step(leader, Event::Tick, &without(&all, follower)));
    let Some((_, heartbeat)) = ticks.next() else {
        setup_failed("the leader sent no heartbeat");
    };
    let mut exchange = |request| cluster.step(follower, request, &[leader]).remove(0).1;
    let Event::Message(first) = exchange(heartbeat) else {
        setup_failed("the leader sent no batch");
    };
    let second = exchange(Event::Message(first.clone()));
    exchange(second);
    let before = cluster.nodes[&follower].commit_index();
    cluster.step(follower, Event::Message(first), &[]);
    let after = cluster.nodes[&follower].commit_index();

    println!("the commit index was {before}, and is now {after}");
    finish(after < before, "the commit index decreases");
}
