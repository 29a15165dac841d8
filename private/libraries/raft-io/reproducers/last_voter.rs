//! raft-io 1.0.0 lets the only voter remove itself, and then never commits again.

mod cluster;

use cluster::{Cluster, finish};
use raft_io::Event;

fn main() {
    let all = [1];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    cluster.must_write(a, "first", &all);

    cluster.step(a, Event::RemoveServer(a), &all);
    cluster.step(a, Event::AddServer(a), &all);
    let is_written = cluster.write(a, "second", &all);
    cluster.start(a, &all);

    finish(
        !is_written && cluster.elect(&all, 1, &all).is_none(),
        "the node commits no write, and is not elected in 10,000 ticks after a restart",
    );
}
