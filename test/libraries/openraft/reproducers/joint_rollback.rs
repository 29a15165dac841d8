//! Shows that openraft 0.9.26 loses an acknowledged write if two leaders leave one joint
//! membership in opposite directions. No node crashes, and the clock is virtual.
//!
//! Exits with 1 if the write is lost, with 0 if it is not, and with 2 if the setup fails.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::future::Future;
use std::ops::RangeBounds;
use std::process::exit;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use openraft::error::{
    Fatal, NetworkError, RPCError, RaftError, ReplicationClosed, StreamingError,
};
use openraft::network::RPCOption;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse};
use openraft::raft::{VoteRequest, VoteResponse};
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{Config, EmptyNode, Entry, EntryPayload, LogId, LogState, Raft, RaftLogReader};
use openraft::{RaftNetwork, RaftNetworkFactory, RaftSnapshotBuilder, Snapshot, SnapshotMeta};
use openraft::{StorageError, StoredMembership, Vote};
use tokio::time::{sleep, timeout};

openraft::declare_raft_types!(Types: D = String, R = (), Node = EmptyNode, SnapshotData = ());

const OLD: [u64; 3] = [1, 2, 3];
const NEW: [u64; 3] = [4, 5, 6];
const SECOND: Duration = Duration::from_secs(1);

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn main() {
    let config = Arc::new(Config {
        enable_elect: false,
        ..Config::default()
    });
    let network = Network::default();
    let mut stores = BTreeMap::new();
    for id in 1..=6 {
        let store = Store::default();
        let link = Link {
            network: network.clone(),
            source: id,
            dest: id,
        };
        let raft = Raft::new(id, config.clone(), link, store.clone(), store.clone()).await;
        network
            .0
            .lock()
            .unwrap()
            .nodes
            .insert(id, require(raft, "start"));
        stores.insert(id, store);
    }
    let (n1, n4) = (network.node(1), network.node(4));

    require(n1.initialize(BTreeSet::from(OLD)).await, "initialize");
    sleep(SECOND).await;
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
    network.allow(|_, source, dest| source != 1 && dest != 1);
    let result = timeout(SECOND, n1.change_membership(OLD, false)).await;
    println!("node 1: change_membership({OLD:?}): {}", outcome(&result));

    // Node 4 wins the election, and loses contact with the old voters right afterward.
    network.allow(|is_vote, source, dest| {
        same_side(source, dest) && source != 1 || is_vote && dest != 1
    });
    require(n4.trigger().elect().await, "elect");
    require(
        n4.wait(Some(SECOND)).current_leader(4, "").await,
        "node 4 leads",
    );
    let result = timeout(SECOND, n4.change_membership(NEW, false)).await;
    println!("node 4: change_membership({NEW:?}): {}", outcome(&result));
    let result = timeout(SECOND, n4.client_write("x".into())).await;
    println!("node 4: client_write(x): {}", outcome(&result));
    let is_acknowledged = matches!(result, Ok(Ok(_)));

    // Node 1 reaches the old voters again, learns of the higher vote, and campaigns.
    network.allow(|_, source, dest| same_side(source, dest));
    sleep(SECOND).await;
    require(n1.trigger().elect().await, "elect");
    require(
        n1.wait(Some(SECOND)).current_leader(1, "").await,
        "node 1 leads",
    );
    require(n1.client_write("y".into()).await, "client_write");
    require(n1.ensure_linearizable().await, "ensure_linearizable");
    let values = stores[&1].0.lock().unwrap().values.clone();
    println!(
        "node 1 leads term {}, and reads {values:?}",
        n1.metrics().borrow().current_term
    );

    if is_acknowledged && !values.contains(&"x".into()) {
        println!("REPRODUCED: the acknowledged write x is lost");
        exit(1);
    }
    println!("no acknowledged write is lost");
}

fn same_side(a: u64, b: u64) -> bool {
    OLD.contains(&a) == OLD.contains(&b)
}

fn require<T>(result: Result<T, impl Debug>, step: &str) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("setup failed: {step}: {error:?}");
        exit(2)
    })
}

fn outcome<T, E, Elapsed>(result: &Result<Result<T, E>, Elapsed>) -> &str {
    match result {
        Ok(Ok(_)) => "ok",
        Ok(Err(_)) => "refused",
        Err(_) => "timed out",
    }
}

/// Decides whether a call gets through, given whether it is a vote request, its source and its target.
type Filter = fn(bool, u64, u64) -> bool;

#[derive(Default)]
struct Routes {
    nodes: BTreeMap<u64, Raft<Types>>,
    filter: Option<Filter>,
}

#[derive(Clone, Default)]
struct Network(Arc<Mutex<Routes>>);

impl Network {
    fn node(&self, id: u64) -> Raft<Types> {
        self.0.lock().unwrap().nodes[&id].clone()
    }

    fn allow(&self, filter: Filter) {
        self.0.lock().unwrap().filter = Some(filter);
    }
}

#[derive(Clone)]
struct Link {
    network: Network,
    source: u64,
    dest: u64,
}

type CallResult<T> = Result<T, RPCError<u64, EmptyNode, RaftError<u64>>>;

impl Link {
    /// Returns the target node. Never returns if the link is down, so that the call times out.
    async fn connect(&self, is_vote: bool) -> Raft<Types> {
        let filter = self.network.0.lock().unwrap().filter;
        if filter.is_some_and(|allows| !allows(is_vote, self.source, self.dest)) {
            std::future::pending::<()>().await;
        }
        self.network.node(self.dest)
    }
}

impl RaftNetworkFactory<Types> for Link {
    type Network = Link;

    async fn new_client(&mut self, dest: u64, _: &EmptyNode) -> Link {
        Link {
            dest,
            ..self.clone()
        }
    }
}

impl RaftNetwork<Types> for Link {
    async fn vote(
        &mut self,
        request: VoteRequest<u64>,
        _: RPCOption,
    ) -> CallResult<VoteResponse<u64>> {
        let response = self.connect(true).await.vote(request).await;
        Ok(response.map_err(|error| NetworkError::new(&error))?)
    }

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> CallResult<AppendEntriesResponse<u64>> {
        let response = self.connect(false).await.append_entries(request).await;
        Ok(response.map_err(|error| NetworkError::new(&error))?)
    }

    async fn full_snapshot(
        &mut self,
        _: Vote<u64>,
        _: Snapshot<Types>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<u64>, StreamingError<Types, Fatal<u64>>> {
        unreachable!("{NO_SNAPSHOTS}")
    }
}

const NO_SNAPSHOTS: &str = "the log is too short for a snapshot";

#[derive(Default)]
struct Data {
    vote: Option<Vote<u64>>,
    log: Vec<Entry<Types>>,
    values: Vec<String>,
}

/// A log and a state machine in memory. Both start empty, because no node restarts.
#[derive(Clone, Default)]
struct Store(Arc<Mutex<Data>>);

type StoreResult<T> = Result<T, StorageError<u64>>;

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> StoreResult<Vec<Entry<Types>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        let log = &self.0.lock().unwrap().log;
        Ok(log
            .iter()
            .filter(|entry| range.contains(&entry.log_id.index))
            .cloned()
            .collect())
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> StoreResult<LogState<Types>> {
        let last_log_id = self.0.lock().unwrap().log.last().map(|entry| entry.log_id);
        Ok(LogState {
            last_purged_log_id: None,
            last_log_id,
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> StoreResult<()> {
        self.0.lock().unwrap().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> StoreResult<Option<Vote<u64>>> {
        Ok(self.0.lock().unwrap().vote)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> StoreResult<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        self.0.lock().unwrap().log.extend(entries);
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId<u64>) -> StoreResult<()> {
        self.0.lock().unwrap().log.truncate(first.index as usize);
        Ok(())
    }

    async fn purge(&mut self, _: LogId<u64>) -> StoreResult<()> {
        unreachable!("{NO_SNAPSHOTS}")
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotBuilder = Self;

    async fn applied_state(
        &mut self,
    ) -> StoreResult<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        Ok(Default::default())
    }

    async fn apply<I>(&mut self, entries: I) -> StoreResult<Vec<()>>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let values = &mut self.0.lock().unwrap().values;
        let apply = |entry: Entry<Types>| {
            if let EntryPayload::Normal(value) = entry.payload {
                values.push(value);
            }
        };
        Ok(entries.into_iter().map(apply).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> StoreResult<Box<()>> {
        unreachable!("{NO_SNAPSHOTS}")
    }

    async fn install_snapshot(
        &mut self,
        _: &SnapshotMeta<u64, EmptyNode>,
        _: Box<()>,
    ) -> StoreResult<()> {
        unreachable!("{NO_SNAPSHOTS}")
    }

    async fn get_current_snapshot(&mut self) -> StoreResult<Option<Snapshot<Types>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    async fn build_snapshot(&mut self) -> StoreResult<Snapshot<Types>> {
        unreachable!("{NO_SNAPSHOTS}")
    }
}
