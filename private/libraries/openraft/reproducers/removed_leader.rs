//! Shows that a debug build of openraft 0.9.26 panics if a leader that has just committed its own
//! removal is asked for another membership change.
//!
//! Exits with 1 if the node panics, with 0 if it does not, and with 2 if the setup fails.

mod cluster;

use cluster::{Cluster, finish, require};
use openraft::error::{Fatal, RaftError};

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn main() {
    let n1 = Cluster::new(1..=3, &[1, 2, 3]).await.node(1);
    require(n1.change_membership([2, 3], false).await, "change");
    let result = n1.change_membership([2], false).await;
    finish(
        matches!(result, Err(RaftError::Fatal(Fatal::Panicked))),
        "node 1 panics",
    );
}
