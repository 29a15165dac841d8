//! raft-io 1.0.0 rejects every proposal once a transfer to an unreachable, lagging node has begun.

mod cluster;

use cluster::{Cluster, finish, without};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3];
    let mut cluster = Cluster::new(&all);
    let leader = cluster.must_elect(0, &all);
    let target = without(&all, leader)[0];
    let rest = without(&all, target);
    cluster.must_write(leader, "first", &rest);

    cluster.step(leader, Event::TransferLeadership(target), &rest);
    for &id in rest.iter().cycle().take(10_000) {
        cluster.step(id, Event::Tick, &rest);
    }
    finish(
        !cluster.write(leader, "second", &rest),
        "a majority accepts no write after 10,000 ticks",
    );
}
