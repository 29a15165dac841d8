//! Shows that openraft 0.9.26 loses an acknowledged write if two leaders leave one joint
//! membership in opposite directions. No node crashes, and the clock is virtual.
//!
//! Exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.

mod cluster;

use cluster::{Call, Cluster, SECOND, finish, require};
use openraft::EmptyNode;
use tokio::time::{sleep, timeout};

const OLD: [u64; 3] = [1, 2, 3];
const NEW: [u64; 3] = [4, 5, 6];

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn main() {
    let cluster = Cluster::new(1..=6, &OLD).await;
    let (n1, n4) = (cluster.node(1), cluster.node(4));
    for id in NEW {
        require(n1.add_learner(id, EmptyNode {}, true).await, "add_learner");
    }

    // The caller gives up on a change, which leaves the cluster in the joint membership.
    tokio::select! {
        biased;
        _ = n1.change_membership(NEW, false) => {}
        _ = async {} => {}
    }
    sleep(SECOND).await;
    let joint = n4
        .metrics()
        .borrow()
        .membership_config
        .membership()
        .get_joint_config()
        .clone();
    println!("node 1 commits the membership {joint:?}");

    // Node 1 is cut off, and is then told to go back to the old voters.
    cluster.allow(|_, source, dest| source != 1 && dest != 1);
    let result = timeout(SECOND, n1.change_membership(OLD, false)).await;
    println!("node 1: change_membership({OLD:?}): {}", outcome(&result));

    // Node 4 wins the election, and loses contact with the old voters right afterward.
    cluster.allow(|call, source, dest| {
        same_side(source, dest) && source != 1 || matches!(call, Call::Vote) && dest != 1
    });
    require(cluster.elect(4).await.then_some(()).ok_or("lost"), "elect");
    let result = timeout(SECOND, n4.change_membership(NEW, false)).await;
    println!("node 4: change_membership({NEW:?}): {}", outcome(&result));
    let result = timeout(SECOND, n4.client_write("x".into())).await;
    println!("node 4: client_write(x): {}", outcome(&result));
    let is_acknowledged = matches!(result, Ok(Ok(_)));

    // Node 1 reaches the old voters again, learns of the higher vote, and campaigns.
    cluster.allow(|_, source, dest| same_side(source, dest));
    require(cluster.elect(1).await.then_some(()).ok_or("lost"), "elect");
    require(n1.client_write("y".into()).await, "client_write");
    let is_lost = !cluster.read(1).await.contains(&"x".into());
    finish(
        is_acknowledged && is_lost,
        "the acknowledged write x is lost",
    );
}

fn same_side(a: u64, b: u64) -> bool {
    OLD.contains(&a) == OLD.contains(&b)
}

fn outcome<T, E, Elapsed>(result: &Result<Result<T, E>, Elapsed>) -> &str {
    match result {
        Ok(Ok(_)) => "ok",
        Ok(Err(_)) => "refused",
        Err(_) => "timed out",
    }
}
