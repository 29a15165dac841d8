//! raft-io 1.0.0 serves a stale read on a leader that is removing itself.

mod cluster;

use cluster::{Cluster, finish, without};
use raft_io::Event;

fn main() {
    let all = [1, 2];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    let b = without(&all, a)[0];
    cluster.must_write(a, "old", &all);

    // B receives the removal of A. The network fails before B's reply arrives.
    cluster.step(a, Event::RemoveServer(a), &[b]);
    cluster.must_elect(1, &[b]);
    cluster.must_write(b, "new", &[b]);

    finish(
        cluster.read_misses(a, "new"),
        "a read misses a committed write",
    );
}
