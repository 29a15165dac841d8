//! raft-io 1.0.0 lists a joining node as a voter in its snapshot, although it has never been one.

mod cluster;

use cluster::{Cluster, finish, setup_failed};
use raft_io::{Event, RaftLog};

fn main() {
    let voters = [1, 2, 3];
    let mut cluster = Cluster::new(&voters);
    let leader = cluster.must_elect(0, &voters);
    cluster.must_write(leader, "first", &voters);
    cluster.start(4, &voters);
    cluster.step(leader, Event::AddLearner(4), &[1, 2, 3, 4]);

    // Node 4 takes a snapshot of the first command, which precedes the entry that adds node 4.
    let Some(&(index, _)) = cluster.applied[&4].first() else {
        setup_failed("node 4 did not catch up");
    };
    cluster.step(
        4,
        Event::Snapshot {
            index,
            data: vec![],
        },
        &[],
    );
    let Some(snapshot) = cluster.nodes[&4].log().snapshot() else {
        setup_failed("node 4 took no snapshot");
    };
    println!("the snapshot has the voters {:?}", snapshot.config);
    finish(
        snapshot.config != voters,
        "the snapshot has a configuration that never existed",
    );
}
