//! A log that loses its unsynced writes in a crash.

use raft_io::{HardState, Index, LogEntry, MemoryLog, RaftLog, Result, Snapshot, Term};
use std::cell::RefCell;

pub struct Disk {
    log: MemoryLog,
    /// A copy of the log at each `sync` since the last call to `take_synced`.
    synced: RefCell<Vec<MemoryLog>>,
}

impl Disk {
    pub fn new(log: MemoryLog) -> Disk {
        Disk {
            log,
            synced: RefCell::default(),
        }
    }

    /// Returns the states that have become durable since the last call, oldest first.
    pub fn take_synced(&self) -> Vec<MemoryLog> {
        self.synced.take()
    }
}

impl RaftLog for Disk {
    fn sync(&mut self) -> Result<()> {
        self.synced.get_mut().push(self.log.clone());
        Ok(())
    }

    fn last_index(&self) -> Index {
        self.log.last_index()
    }

    fn last_term(&self) -> Term {
        self.log.last_term()
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        self.log.term_at(index)
    }

    fn entry(&self, index: Index) -> Option<LogEntry> {
        self.log.entry(index)
    }

    fn append(&mut self, entries: &[LogEntry]) -> Result<()> {
        self.log.append(entries)
    }

    fn truncate(&mut self, from: Index) -> Result<()> {
        self.log.truncate(from)
    }

    fn hard_state(&self) -> HardState {
        self.log.hard_state()
    }

    fn set_hard_state(&mut self, state: HardState) -> Result<()> {
        self.log.set_hard_state(state)
    }

    fn snapshot_index(&self) -> Index {
        self.log.snapshot_index()
    }

    fn snapshot(&self) -> Option<Snapshot> {
        self.log.snapshot()
    }

    fn apply_snapshot(&mut self, snapshot: &Snapshot) -> Result<()> {
        self.log.apply_snapshot(snapshot)
    }
}
