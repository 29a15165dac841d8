//! raft-io 1.0.0 serves a stale read after a `ReadProbe` from before a restart arrives late.

mod cluster;

use cluster::{Cluster, finish, setup_failed, without};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    let rest = without(&all, a);
    cluster.must_write(a, "old", &all);
    let (b, delayed_probe) = cluster.step(a, Event::Read { id: 1 }, &[a]).remove(0);

    // A restarts, which resets its read sequence number, and wins the next term.
    cluster.start(a, &all);
    for &id in rest.iter().cycle().take(20) {
        cluster.step(id, Event::Tick, &[]);
    }
    if cluster.elect(&[a], 1, &all).is_none() {
        setup_failed("the restarted node was not elected");
    }
    cluster.step(b, delayed_probe, &all);

    // A is partitioned, and the others commit a write.
    let leader = cluster.must_elect(2, &rest);
    cluster.must_write(leader, "new", &rest);

    finish(
        cluster.read_misses(a, "new"),
        "a read misses a committed write",
    );
}
