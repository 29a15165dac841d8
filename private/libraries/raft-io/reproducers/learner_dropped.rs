//! raft-io 1.0.0 drops the learners when a new leader appends its no-op.

mod cluster;

use cluster::{Cluster, finish, without};
use raft_io::Event;

fn main() {
    let all = [1, 2, 3];
    let mut cluster = Cluster::new(&all);
    let a = cluster.must_elect(0, &all);
    cluster.step(a, Event::AddLearner(4), &all);

    // A is partitioned before the others learn that the command is committed.
    cluster.step(a, Event::Propose("first".into()), &all);
    let rest = without(&all, a);
    let b = cluster.must_elect(1, &rest);

    let learners = cluster.nodes[&without(&rest, b)[0]].learners();
    println!("the follower has the learners {learners:?}");
    finish(
        learners.is_empty(),
        "a learner disappears without a removal",
    );
}
