//! raft-io 1.0.0 elects no leader again if the leader of two nodes removes itself and restarts.

mod cluster;

use cluster::{Cluster, finish};
use raft_io::Event;

fn main() {
    let all = [1, 2];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    cluster.must_write(a, "first", &all);

    // The other node does not receive the removal, so it still needs the vote of A.
    cluster.step(a, Event::RemoveServer(a), &[a]);
    cluster.start(a, &all);

    finish(
        cluster.elect(&all, 1, &all).is_none(),
        "two connected nodes elect no leader in 10,000 ticks",
    );
}
