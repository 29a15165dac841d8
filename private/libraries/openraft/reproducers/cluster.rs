//! Runs openraft nodes in one process, with a network that can hold back calls. The log and the
//! state machine are in memory, but survive the restart of a node. Nodes campaign only when told to.

// Each program uses only a part of this module.
#![allow(dead_code)]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::io::Cursor;
use std::ops::{RangeBounds, RangeInclusive};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use openraft::error::{Infallible, InstallSnapshotError, RPCError, RaftError, RemoteError};
use openraft::network::RPCOption;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, VoteRequest, VoteResponse};
use openraft::raft::{InstallSnapshotRequest, InstallSnapshotResponse};
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{Config, EmptyNode, Entry, EntryPayload, LogId, LogState, Raft, RaftLogReader};
use openraft::{RaftNetwork, RaftNetworkFactory, RaftSnapshotBuilder, Snapshot, SnapshotMeta};
use openraft::{StorageError, StoredMembership, Vote};
use tokio::time::sleep;

openraft::declare_raft_types!(pub Types: D = String, R = (), Node = EmptyNode);

pub const SECOND: Duration = Duration::from_secs(1);

/// Returns the value, or exits with 2.
pub fn require<T>(result: Result<T, impl Debug>, step: &str) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("setup failed: {step}: {error:?}");
        std::process::exit(2)
    })
}

/// Exits with 1 if the bug has occurred, and otherwise with 0.
pub fn finish(has_occurred: bool, impact: &str) -> ! {
    if has_occurred {
        println!("REPRODUCED: {impact}");
    } else {
        println!("not reproduced");
    }
    std::process::exit(has_occurred.into())
}

#[derive(Clone, Copy)]
pub enum Call<'a> {
    Vote,
    Append(&'a AppendEntriesRequest<Types>),
    Chunk(&'a InstallSnapshotRequest<Types>),
}

#[derive(Default)]
struct Shared {
    nodes: BTreeMap<u64, (Raft<Types>, Store)>,
    filter: Option<Box<dyn Fn(Call, u64, u64) -> bool + Send>>,
}

#[derive(Clone, Default)]
pub struct Cluster(Arc<Mutex<Shared>>);

impl Cluster {
    /// Starts the nodes, and makes node 1 the leader of the voters.
    pub async fn new(ids: RangeInclusive<u64>, voters: &[u64]) -> Cluster {
        let cluster = Cluster::default();
        for id in ids {
            cluster.start(id, Store::default()).await;
        }
        let voters = BTreeSet::from_iter(voters.iter().copied());
        require(cluster.node(1).initialize(voters).await, "initialize");
        sleep(SECOND).await;
        cluster
    }

    async fn start(&self, id: u64, store: Store) {
        let config = Arc::new(Config {
            enable_elect: false,
            max_in_snapshot_log_to_keep: 0,
            snapshot_max_chunk_size: 4,
            ..Config::default()
        });
        let link = Link {
            cluster: self.clone(),
            source: id,
            dest: id,
        };
        let raft = Raft::new(id, config, link, store.clone(), store.clone()).await;
        let node = (require(raft, "start"), store);
        self.0.lock().unwrap().nodes.insert(id, node);
    }

    pub async fn restart(&self, id: u64) {
        require(self.node(id).shutdown().await, "shutdown");
        self.start(id, self.store(id)).await;
    }

    pub fn node(&self, id: u64) -> Raft<Types> {
        self.0.lock().unwrap().nodes[&id].0.clone()
    }

    pub fn store(&self, id: u64) -> Store {
        self.0.lock().unwrap().nodes[&id].1.clone()
    }

    /// Holds back each call, given with its source and its target, for as long as `filter` refuses it.
    pub fn allow(&self, filter: impl Fn(Call, u64, u64) -> bool + Send + 'static) {
        self.0.lock().unwrap().filter = Some(Box::new(filter));
    }

    /// Lets the leader leases expire, and starts an election. Returns true if the node wins it.
    pub async fn elect(&self, id: u64) -> bool {
        sleep(SECOND).await;
        let node = self.node(id);
        require(node.trigger().elect().await, "elect");
        let wait = node.wait(Some(SECOND));
        wait.metrics(|it| it.state.is_leader(), "").await.is_ok()
    }

    /// Returns the values of a linearizable read on a leader.
    pub async fn read(&self, id: u64) -> Vec<String> {
        require(self.node(id).ensure_linearizable().await, "read");
        let values = self.store(id).lock().values.clone();
        println!("node {id} leads, and reads {values:?}");
        values
    }
}

#[derive(Clone)]
struct Link {
    cluster: Cluster,
    source: u64,
    dest: u64,
}

type CallResult<T, E = Infallible> = Result<T, RPCError<u64, EmptyNode, RaftError<u64, E>>>;

impl Link {
    fn is_open(&self, call: Call) -> bool {
        let filter = &self.cluster.0.lock().unwrap().filter;
        filter
            .iter()
            .all(|allows| allows(call, self.source, self.dest))
    }

    /// Returns the target node once the filter allows the call, which may time out first.
    async fn connect(&self, call: Call<'_>) -> Raft<Types> {
        while !self.is_open(call) {
            sleep(Duration::from_millis(10)).await;
        }
        self.cluster.node(self.dest)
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
        let response = self.connect(Call::Vote).await.vote(request).await;
        Ok(response.map_err(|error| RemoteError::new(self.dest, error))?)
    }

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> CallResult<AppendEntriesResponse<u64>> {
        let node = self.connect(Call::Append(&request)).await;
        let response = node.append_entries(request).await;
        Ok(response.map_err(|error| RemoteError::new(self.dest, error))?)
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> CallResult<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        let node = self.connect(Call::Chunk(&request)).await;
        let response = node.install_snapshot(request).await;
        Ok(response.map_err(|error| RemoteError::new(self.dest, error))?)
    }
}

#[derive(Default)]
pub struct Data {
    vote: Option<Vote<u64>>,
    log: BTreeMap<u64, Entry<Types>>,
    pub purged: Option<LogId<u64>>,
    applied: Option<LogId<u64>>,
    membership: StoredMembership<u64, EmptyNode>,
    values: Vec<String>,
    snapshot: Option<Snapshot<Types>>,
    /// Makes `install_snapshot` wait forever before it writes, as if the node crashed there.
    pub stalls_install: bool,
}

#[derive(Clone, Default)]
pub struct Store(Arc<Mutex<Data>>);

impl Store {
    pub fn lock(&self) -> MutexGuard<'_, Data> {
        self.0.lock().unwrap()
    }
}

type StoreResult<T> = Result<T, StorageError<u64>>;
type Bytes = Box<Cursor<Vec<u8>>>;

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> StoreResult<Vec<Entry<Types>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        Ok(self
            .lock()
            .log
            .range(range)
            .map(|it| it.1.clone())
            .collect())
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> StoreResult<LogState<Types>> {
        let data = self.lock();
        let last = data.log.values().next_back().map(|entry| entry.log_id);
        Ok(LogState {
            last_purged_log_id: data.purged,
            last_log_id: last.or(data.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> StoreResult<()> {
        self.lock().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> StoreResult<Option<Vote<u64>>> {
        Ok(self.lock().vote)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> StoreResult<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let indexed = entries.into_iter().map(|entry| (entry.log_id.index, entry));
        self.lock().log.extend(indexed);
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId<u64>) -> StoreResult<()> {
        self.lock().log.retain(|index, _| *index < first.index);
        Ok(())
    }

    async fn purge(&mut self, last: LogId<u64>) -> StoreResult<()> {
        let mut data = self.lock();
        data.log.retain(|index, _| *index > last.index);
        data.purged = Some(last);
        Ok(())
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotBuilder = Self;

    async fn applied_state(
        &mut self,
    ) -> StoreResult<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        let data = self.lock();
        Ok((data.applied, data.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> StoreResult<Vec<()>>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let mut data = self.lock();
        let apply = |Entry { log_id, payload }| {
            data.applied = Some(log_id);
            match payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(value) => data.values.push(value),
                EntryPayload::Membership(it) => {
                    data.membership = StoredMembership::new(Some(log_id), it);
                }
            }
        };
        Ok(entries.into_iter().map(apply).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> StoreResult<Bytes> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<u64, EmptyNode>,
        snapshot: Bytes,
    ) -> StoreResult<()> {
        if self.lock().stalls_install {
            std::future::pending::<()>().await;
        }
        let mut data = self.lock();
        data.applied = meta.last_log_id;
        data.membership = meta.last_membership.clone();
        let text = String::from_utf8_lossy(snapshot.get_ref());
        data.values = text.split_terminator(',').map(String::from).collect();
        data.snapshot = Some(Snapshot {
            meta: meta.clone(),
            snapshot,
        });
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> StoreResult<Option<Snapshot<Types>>> {
        Ok(self.lock().snapshot.clone())
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    async fn build_snapshot(&mut self) -> StoreResult<Snapshot<Types>> {
        let mut data = self.lock();
        let meta = SnapshotMeta {
            last_log_id: data.applied,
            last_membership: data.membership.clone(),
            snapshot_id: format!("{:?}", data.applied),
        };
        let snapshot = Box::new(Cursor::new(data.values.join(",").into_bytes()));
        Ok(data.snapshot.insert(Snapshot { meta, snapshot }).clone())
    }
}
