//! An in-memory disk that can fail between two writes, with a log store and a state machine on it.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::future::pending;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Cursor;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{EmptyNode, StorageError, StoredMembership};
use openraft::{EntryPayload, LogState, RaftLogReader, RaftSnapshotBuilder, SnapshotMeta};
use tokio::sync::oneshot;

use crate::{Entry, Id, LogId, Snapshot, Types, Vote};

type Result<T> = std::result::Result<T, StorageError<Id>>;

/// The contents of a state machine. A snapshot is a copy of it.
#[derive(Clone, Debug, Default)]
pub struct Machine {
    pub applied: Option<LogId>,
    pub membership: StoredMembership<Id, EmptyNode>,
    /// A hash of the applied commands.
    pub digest: u64,
}

impl Machine {
    pub fn to_snapshot(&self) -> Snapshot {
        let meta = SnapshotMeta {
            last_log_id: self.applied,
            last_membership: self.membership.clone(),
            snapshot_id: format!("{:?}", self.applied),
        };
        Snapshot {
            meta,
            snapshot: Box::new(Cursor::new(self.digest.to_be_bytes().to_vec())),
        }
    }
}

/// The way in which a restarted node gets back the entries that it applied after its snapshot.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Recovery {
    /// The node waits until a leader commits them again.
    #[default]
    FromLeader,
    /// The store implements the optional `save_committed`.
    SavedCommit,
    /// `apply` writes the state machine to the disk.
    PersistentMachine,
}

#[derive(Default)]
pub struct Contents {
    pub vote: Option<Vote>,
    pub log: BTreeMap<u64, Entry>,
    pub purged: Option<LogId>,
    pub snapshot: Machine,
    pub recovery: Recovery,
    committed: Option<LogId>,
    /// A crash loses it unless `recovery` is `PersistentMachine`.
    pub machine: Machine,

    // A crash loses the remaining fields.
    /// Lets the snapshot builder finish, if one is running.
    pub builder: Option<oneshot::Sender<()>>,
    /// The number of writes that succeed before the disk fails.
    pub writes_left: Option<usize>,
    pub has_failed: bool,
}

impl Contents {
    /// Returns true if the log has lost entries that the snapshot does not cover.
    pub fn has_gap(&self) -> bool {
        self.purged > self.snapshot.applied
    }
}

#[derive(Clone, Default)]
pub struct Storage(Arc<Mutex<Contents>>);

impl Storage {
    pub fn lock(&self) -> MutexGuard<'_, Contents> {
        self.0.lock().unwrap()
    }

    /// Discards the volatile state, and loads a volatile state machine from the snapshot.
    pub fn recover(&self) {
        let mut contents = self.lock();
        if contents.recovery != Recovery::PersistentMachine {
            contents.machine = contents.snapshot.clone();
        }
        contents.builder = None;
        contents.writes_left = None;
        contents.has_failed = false;
    }

    /// Makes one atomic and durable change. Never returns if the disk has failed.
    async fn write(&self, change: impl FnOnce(&mut Contents)) -> Result<()> {
        {
            let mut contents = self.lock();
            if contents.writes_left != Some(0) {
                contents.writes_left = contents.writes_left.map(|n| n - 1);
                change(&mut contents);
                return Ok(());
            }
            contents.has_failed = true;
        }
        pending().await
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<R>(&mut self, range: R) -> Result<Vec<Entry>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        Ok(self
            .lock()
            .log
            .range(range)
            .map(|(_, entry)| entry.clone())
            .collect())
    }
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let contents = self.lock();
        let last = contents.log.values().next_back().map(|entry| entry.log_id);
        Ok(LogState {
            last_purged_log_id: contents.purged,
            last_log_id: last.or(contents.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<()> {
        self.write(|disk| disk.vote = Some(*vote)).await
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>> {
        Ok(self.lock().vote)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<()> {
        if self.lock().recovery != Recovery::SavedCommit {
            return Ok(());
        }
        self.write(|disk| disk.committed = committed).await
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>> {
        Ok(self.lock().committed)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> Result<()>
    where
        I: IntoIterator<Item = Entry> + Send,
    {
        let indexed = |entry: Entry| (entry.log_id.index, entry);
        self.write(|disk| disk.log.extend(entries.into_iter().map(indexed)))
            .await?;
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId) -> Result<()> {
        self.write(|disk| disk.log.retain(|index, _| *index < first.index))
            .await
    }

    async fn purge(&mut self, last: LogId) -> Result<()> {
        self.write(|disk| {
            disk.log.retain(|index, _| *index > last.index);
            disk.purged = Some(last);
        })
        .await
    }
}

impl RaftStateMachine<Types> for Storage {
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership<Id, EmptyNode>)> {
        let machine = &self.lock().machine;
        Ok((machine.applied, machine.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<()>>
    where
        I: IntoIterator<Item = Entry> + Send,
    {
        let mut machine = self.lock().machine.clone();
        let apply = |Entry { log_id, payload }| {
            machine.applied = Some(log_id);
            match payload {
                EntryPayload::Blank => {}
                EntryPayload::Membership(membership) => {
                    machine.membership = StoredMembership::new(Some(log_id), membership);
                }
                EntryPayload::Normal(command) => {
                    let mut hasher = DefaultHasher::new();
                    (machine.digest, command).hash(&mut hasher);
                    machine.digest = hasher.finish();
                }
            }
        };
        let results = entries.into_iter().map(apply).collect();
        if self.lock().recovery == Recovery::PersistentMachine {
            self.write(|disk| disk.machine = machine).await?;
        } else {
            self.lock().machine = machine;
        }
        Ok(results)
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        Builder {
            storage: self.clone(),
            machine: self.lock().machine.clone(),
        }
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<Id, EmptyNode>,
        data: Box<Cursor<Vec<u8>>>,
    ) -> Result<()> {
        let machine = Machine {
            applied: meta.last_log_id,
            membership: meta.last_membership.clone(),
            digest: u64::from_be_bytes(data.into_inner().try_into().expect("eight bytes")),
        };
        self.write(|disk| {
            disk.snapshot = machine.clone();
            disk.machine = machine;
        })
        .await
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>> {
        let snapshot = &self.lock().snapshot;
        Ok(snapshot.applied.map(|_| snapshot.to_snapshot()))
    }
}

/// Saves a copy of the state machine when the scheduler allows it, so that a build spans other steps.
pub struct Builder {
    storage: Storage,
    machine: Machine,
}

impl RaftSnapshotBuilder<Types> for Builder {
    async fn build_snapshot(&mut self) -> Result<Snapshot> {
        let (finish, finished) = oneshot::channel();
        self.storage.lock().builder = Some(finish);
        finished
            .await
            .expect("only one snapshot is built at a time");
        let save = |disk: &mut Contents| {
            if self.machine.applied > disk.snapshot.applied {
                disk.snapshot = self.machine.clone();
            }
        };
        self.storage.write(save).await?;
        Ok(self.machine.to_snapshot())
    }
}
