//! A recorded raft-rs node with in-memory storage and a loop that processes each `Ready`.

use crate::raft_rs_trace::Recorder;
use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType, Entry, EntryType, Message};
use raft::storage::MemStorage;
use raft::{Config, RawNode, Result, StateRole};

/// The election timeout in heartbeat intervals. The library randomizes timeouts with a generator
/// that cannot be seeded. To keep runs deterministic, the driver ticks only leaders and starts
/// elections explicitly.
const ELECTION_TICKS: usize = 10;

pub struct Server {
    pub node: RawNode<MemStorage>,
    /// The number of inputs that the server has processed.
    pub steps: u64,
    trace: Recorder,
    voters: Vec<u64>,
    joining: Vec<u64>,
    config: Config,
    applied: u64,
}

fn start(config: &Config, storage: MemStorage) -> RawNode<MemStorage> {
    RawNode::new(config, storage, &slog::Logger::root(slog::Discard, slog::o!())).expect("config should be valid")
}

impl Server {
    pub fn new(id: u64, voters: &[u64], joining: &[u64], pre_vote: bool, check_quorum: bool) -> Server {
        let config = Config {
            id,
            election_tick: ELECTION_TICKS,
            heartbeat_tick: 1,
            max_size_per_msg: 64,
            max_inflight_msgs: 4,
            pre_vote,
            check_quorum,
            ..Default::default()
        };
        let storage = MemStorage::new_with_conf_state((voters.to_vec(), vec![]));
        let node = start(&config, storage);
        let trace = Recorder::new(&node, voters, joining);
        Server { node, steps: 0, trace, voters: voters.to_vec(), joining: joining.to_vec(), config, applied: 0 }
    }

    pub fn is_leader(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    pub fn is_voter(&self) -> bool {
        self.node.raft.prs().conf().to_conf_state().get_voters().contains(&self.config.id)
    }

    /// Simulates an election timeout passing with no message from a leader, without campaigning.
    pub fn lose_contact(&mut self) {
        self.node.raft.election_elapsed = ELECTION_TICKS;
    }

    pub fn restart(&mut self) {
        self.config.applied = self.applied;
        self.node = start(&self.config, self.node.store().clone());
        self.trace = Recorder::new(&self.node, &self.voters, &self.joining);
    }

    /// Delivers a message, processes the resulting work, and returns the messages to send.
    pub fn receive(&mut self, message: Message) -> Vec<Message> {
        // `step` returns an error for a message that it drops, such as a response from a
        // non-member.
        let _: Result<()> = self.trace.step(&mut self.node, message);
        self.process_ready()
    }

    /// Calls `act` on the node, processes the resulting work, and returns the messages to send.
    pub fn act<R>(&mut self, act: impl FnOnce(&mut RawNode<MemStorage>) -> R) -> Vec<Message> {
        self.trace.act(&mut self.node, act);
        self.process_ready()
    }

    /// Starts a leadership transfer to another server, unless a transfer is already in progress.
    pub fn transfer(&mut self, to: u64) -> Vec<Message> {
        if to == self.config.id || self.node.raft.lead_transferee.is_some() {
            return vec![];
        }
        self.act(|node| node.transfer_leader(to))
    }

    fn write(&self, log: &[Entry]) {
        self.node.store().wl().append(log).expect("entries should be contiguous with the log");
    }

    fn apply(&mut self, committed: &[Entry]) {
        for entry in committed {
            if entry.get_entry_type() == EntryType::EntryConfChange {
                let mut change = ConfChange::default();
                change.merge_from_bytes(&entry.data).expect("entry should contain a valid ConfChange");
                let now = self.trace.act(&mut self.node, |node| node.apply_conf_change(&change));
                self.node.store().wl().set_conf_state(now.expect("membership change should be valid"));
            }
            self.applied = entry.index;
        }
    }

    /// Asks a leader to add server `other` if it is not a voter, and to remove it otherwise. Does
    /// nothing if `other` is the leader or if a removal would leave fewer than three voters.
    ///
    /// The library rejects a change while another is in progress. However, it does not wait until
    /// the leader has committed an entry from its own term, which single-server changes need for
    /// safety. This method enforces that rule instead.
    pub fn change(&mut self, other: u64) -> Vec<Message> {
        let voters = self.node.raft.prs().conf().to_conf_state().get_voters().to_vec();
        let is_allowed = self.node.raft.commit_to_current_term() && other != self.config.id;
        if !is_allowed || voters.contains(&other) && voters.len() <= 3 {
            return vec![];
        }
        let mut change = ConfChange::default();
        change.node_id = other;
        change.set_change_type(match voters.contains(&other) {
            true => ConfChangeType::RemoveNode,
            false => ConfChangeType::AddNode,
        });
        self.act(|node| node.propose_conf_change(vec![], change))
    }

    /// Discards the applied entries except the last, because an empty `MemStorage` forgets its last
    /// index.
    pub fn compact(&mut self) {
        let applied = self.applied;
        if applied > 0 {
            self.trace.act(&mut self.node, |node| node.store().wl().compact(applied)).expect("compaction should succeed");
            self.trace.flush();
        }
    }

    fn process_ready(&mut self) -> Vec<Message> {
        self.steps += 1;
        let mut sent = vec![];
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            sent.extend(ready.take_messages());
            if !ready.snapshot().is_empty() {
                self.applied = ready.snapshot().get_metadata().index;
                self.node.store().wl().apply_snapshot(ready.snapshot().clone()).expect("snapshot should be newer than the stored log");
            }
            self.write(ready.entries());
            if let Some(state) = ready.hs() {
                self.node.store().wl().set_hardstate(state.clone());
            }
            sent.extend(ready.take_persisted_messages());
            self.apply(&ready.take_committed_entries());
            let mut light = self.node.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.node.store().wl().mut_hard_state().commit = commit;
            }
            self.trace.after_advance(&self.node, light.messages());
            sent.extend(light.take_messages());
            self.apply(&light.take_committed_entries());
            self.node.advance_apply();
        }
        self.trace.flush();
        sent
    }
}
