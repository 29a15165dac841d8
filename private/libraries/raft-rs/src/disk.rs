//! The storage of a raft-rs server. Everything in it survives a crash.

use crate::adapter_loop::Machine;
use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Result, Storage, StorageError};

#[derive(Clone, Default)]
pub struct Disk {
    pub hard_state: HardState,
    pub snapshot: Snapshot,
    /// The entries after the snapshot.
    entries: Vec<Entry>,
    /// The index of the last entry that `machine` and `conf_state` reflect.
    pub applied: u64,
    pub machine: Machine,
    pub conf_state: ConfState,
}

impl Disk {
    pub fn new(voters: &[u64]) -> Disk {
        Disk {
            conf_state: (voters.to_vec(), vec![]).into(),
            ..Default::default()
        }
    }

    fn compacted(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    /// Returns the position in `entries` of the entry at `index`.
    fn position(&self, index: u64) -> Result<usize> {
        let position = index
            .checked_sub(self.compacted() + 1)
            .ok_or(StorageError::Compacted)?;
        Ok(position as usize)
    }

    /// Replaces the log and the state machine with a snapshot from the leader.
    pub fn install(&mut self, snapshot: &Snapshot) {
        self.snapshot = snapshot.clone();
        self.entries.clear();
        self.applied = self.compacted();
        self.machine = Machine::load(&snapshot.data);
        self.conf_state = snapshot.get_metadata().get_conf_state().clone();
    }

    /// Writes entries, and discards any stored entries from their first index on.
    pub fn append(&mut self, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            let kept = self
                .position(first.index)
                .expect("entries should follow the snapshot");
            self.entries.truncate(kept);
            self.entries.extend_from_slice(entries);
        }
    }

    /// Replaces the applied entries with a snapshot.
    pub fn compact(&mut self) {
        let term = self
            .term(self.applied)
            .expect("last applied entry should have a term");
        self.entries
            .drain(..(self.applied - self.compacted()) as usize);
        self.snapshot.data = self.machine.save().into();
        let metadata = self.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (self.applied, term);
        metadata.set_conf_state(self.conf_state.clone());
    }

    /// Returns true if there is a snapshot whose configuration lacks server `id`. That server would
    /// ignore the snapshot.
    fn snapshot_excludes(&self, id: u64) -> bool {
        let conf = self.snapshot.get_metadata().get_conf_state();
        let sets = [&conf.voters, &conf.voters_outgoing, &conf.learners];
        !self.snapshot.is_empty() && !sets.iter().any(|set| set.contains(&id))
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(
            self.hard_state.clone(),
            self.conf_state.clone(),
        ))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        let mut entries = self.entries[self.position(low)?..self.position(high)?].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index == self.compacted() {
            return Ok(self.snapshot.get_metadata().term);
        }
        let entry = self.entries.get(self.position(index)?);
        Ok(entry.ok_or(StorageError::Unavailable)?.term)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.compacted() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.compacted() + self.entries.len() as u64)
    }

    fn snapshot(&self, _request_index: u64, to: u64) -> Result<Snapshot> {
        if self.snapshot_excludes(to) {
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        Ok(self.snapshot.clone())
    }
}
