//! A server of raft-rs, and what it does with what the library asks for.

use crate::raft_rs_trace::Recorder;
use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType, Entry, EntryType, Message};
use raft::storage::MemStorage;
use raft::{Config, RawNode, Result, StateRole};

/// An election timeout in heartbeats. Only a leader's clock is wound: elections begin where the driver
/// says so, since the library draws their times from a generator without a seed.
const ELECTION_TICKS: usize = 10;

pub struct Server {
    pub node: RawNode<MemStorage>,
    /// How often it was given something to do.
    pub steps: u64,
    trace: Recorder,
    voters: Vec<u64>,
    joining: Vec<u64>,
    config: Config,
    applied: u64,
}

fn start(config: &Config, storage: MemStorage) -> RawNode<MemStorage> {
    RawNode::new(config, storage, &slog::Logger::root(slog::Discard, slog::o!())).expect("a node")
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

    pub fn leads(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    pub fn votes(&self) -> bool {
        self.node.raft.prs().conf().to_conf_state().get_voters().contains(&self.config.id)
    }

    /// As if an election timeout had passed without a word from a leader.
    pub fn lose_contact(&mut self) {
        self.node.raft.election_elapsed = ELECTION_TICKS;
    }

    pub fn restart(&mut self) {
        self.config.applied = self.applied;
        self.node = start(&self.config, self.node.store().clone());
        self.trace = Recorder::new(&self.node, &self.voters, &self.joining);
    }

    /// Takes a message, and does what follows from it. Returns what it sends.
    pub fn receive(&mut self, message: Message) -> Vec<Message> {
        // What is not for it, or too old, it refuses.
        let _: Result<()> = self.trace.step(&mut self.node, message);
        self.settle()
    }

    /// Does something of its own accord, and what follows from it. Returns what it sends.
    pub fn act<R>(&mut self, act: impl FnOnce(&mut RawNode<MemStorage>) -> R) -> Vec<Message> {
        self.trace.act(&mut self.node, act);
        self.settle()
    }

    /// Hands over to another server, unless it does so already.
    pub fn transfer(&mut self, to: u64) -> Vec<Message> {
        if to == self.config.id || self.node.raft.lead_transferee.is_some() {
            return vec![];
        }
        self.act(|node| node.transfer_leader(to))
    }

    fn write(&self, log: &[Entry]) {
        self.node.store().wl().append(log).expect("a log that goes on");
    }

    fn apply(&mut self, committed: &[Entry]) {
        for entry in committed {
            if entry.get_entry_type() == EntryType::EntryConfChange {
                let mut change = ConfChange::default();
                change.merge_from_bytes(&entry.data).expect("a change of the membership");
                let now = self.trace.act(&mut self.node, |node| node.apply_conf_change(&change));
                self.node.store().wl().set_conf_state(now.expect("a change that can be made"));
            }
            self.applied = entry.index;
        }
    }

    /// Asks a leader to take in another server, or to remove it if three are left. It refuses while another change is
    /// under way. It would not wait for an entry of its own term, as the dissertation does, so the driver does.
    pub fn change(&mut self, other: u64) -> Vec<Message> {
        let voters = self.node.raft.prs().conf().to_conf_state().get_voters().to_vec();
        let may = self.node.raft.commit_to_current_term() && other != self.config.id;
        if !may || voters.contains(&other) && voters.len() <= 3 {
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

    /// Replaces what is applied by a snapshot, but for the last entry: a MemStorage without entries forgets where it ends.
    pub fn compact(&mut self) {
        let applied = self.applied;
        if applied > 0 {
            self.trace.act(&mut self.node, |node| node.store().wl().compact(applied)).expect("a log");
            self.trace.flush();
        }
    }

    fn settle(&mut self) -> Vec<Message> {
        self.steps += 1;
        let mut sent = vec![];
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            sent.extend(ready.take_messages());
            if !ready.snapshot().is_empty() {
                self.applied = ready.snapshot().get_metadata().index;
                self.node.store().wl().apply_snapshot(ready.snapshot().clone()).expect("a later snapshot");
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
            self.trace.advanced(&self.node, light.messages());
            sent.extend(light.take_messages());
            self.apply(&light.take_committed_entries());
            self.node.advance_apply();
        }
        self.trace.flush();
        sent
    }
}
