//! Shows that openraft 0.9.26 loses an acknowledged write if a follower crashes after it has purged
//! its log for a snapshot, and before it has saved that snapshot. Build it without debug assertions.
//!
//! Exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.

mod cluster;

use cluster::{Call, Cluster, SECOND, finish, require};
use openraft::EmptyNode;
use tokio::time::sleep;

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn main() {
    let cluster = Cluster::new(1..=5, &[1, 2, 3]).await;
    let n1 = cluster.node(1);

    // Node 3 misses a membership change, which the leader then compacts.
    cluster.allow(|_, _, dest| dest != 3);
    for id in [4, 5] {
        require(n1.add_learner(id, EmptyNode {}, true).await, "add_learner");
    }
    require(n1.change_membership([1, 2, 3, 4, 5], false).await, "change");
    require(n1.trigger().snapshot().await, "snapshot");
    sleep(SECOND).await;

    // Nodes 1, 4 and 5 store x. Node 3 gets the snapshot, and crashes before it has saved it.
    cluster.store(3).lock().stalls_install = true;
    cluster.allow(|call, _, dest| match call {
        Call::Append(request) => dest >= 4 && !request.entries.is_empty(),
        _ => true,
    });
    require(n1.client_write("x".into()).await, "client_write");
    println!("node 1 acknowledges x with the voters 1 to 5");
    sleep(SECOND).await;
    cluster.allow(|_, source, dest| source != 1 && dest != 1);
    cluster.restart(3).await;
    sleep(SECOND).await;
    let purged = cluster.store(3).lock().purged.map(|it| it.index);
    let membership = cluster.node(3).metrics().borrow().membership_config.clone();
    let voters = Vec::from_iter(membership.voter_ids());
    println!("node 3 restarts with last_purged {purged:?} and the voters {voters:?}");

    // Node 2 alone can elect node 3, whose blank entry makes the log of node 2 newer than x.
    cluster.elect(3).await;
    sleep(SECOND).await;
    let last = cluster.node(2).data_metrics().borrow().last_log;
    println!(
        "node 3 campaigns, and the log of node 2 ends in term {}",
        last.unwrap_or_default().leader_id.term
    );
    for id in [2, 4, 4] {
        if cluster.elect(id).await {
            sleep(SECOND).await;
            let is_lost = !cluster.read(id).await.contains(&"x".into());
            finish(is_lost, "the acknowledged write x is lost");
        }
    }
    require(Err("no node wins"), "elect")
}
