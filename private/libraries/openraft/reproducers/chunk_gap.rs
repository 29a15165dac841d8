//! Shows that openraft 0.9.26 installs a snapshot with a missing chunk, and so loses an acknowledged
//! write, if a delayed first chunk reaches a follower that has restarted during the transfer.
//!
//! Exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.

mod cluster;

use cluster::{Call, Cluster, SECOND, finish, require};
use tokio::sync::mpsc::unbounded_channel;
use tokio::time::sleep;

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn main() {
    let cluster = Cluster::new(1..=3, &[1, 2, 3]).await;
    let n1 = cluster.node(1);

    // Node 3 misses three writes, and each one fills a chunk. The first chunk is delayed.
    let (delay, mut delayed) = unbounded_channel();
    cluster.allow(move |call, _, dest| {
        if let Call::Chunk(chunk) = call {
            delay.send(chunk.clone()).ok();
        }
        dest != 3
    });
    for value in ["x=1", "y=2", "z=3"] {
        require(n1.client_write(value.into()).await, "client_write");
    }
    require(n1.trigger().snapshot().await, "snapshot");
    sleep(SECOND).await;
    let first = require(delayed.try_recv(), "first chunk");

    // The leader starts over. Node 3 restarts before the last chunk, and then gets the delayed one.
    let (hold, mut held) = unbounded_channel();
    cluster.allow(move |call, _, _| match call {
        Call::Chunk(chunk) if chunk.done => hold.send(()).is_err(),
        _ => true,
    });
    held.recv().await;
    cluster.restart(3).await;
    require(cluster.node(3).install_snapshot(first).await, "install");
    cluster.allow(|_, _, _| true);
    sleep(SECOND).await;

    cluster.allow(|_, source, dest| source != 1 && dest != 1);
    require(cluster.elect(3).await.then_some(()).ok_or("lost"), "elect");
    let is_lost = !cluster.read(3).await.contains(&"y=2".into());
    finish(is_lost, "the acknowledged write y=2 is lost");
}
