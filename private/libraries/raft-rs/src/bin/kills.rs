//! Tests the recorder on a random schedule that kills servers while they flush their traces.
//!
//! Usage: `kills SEED STEPS [vote|entry]`. With the last argument, the run ends with a restart in
//! which a follower forgets its vote or an acknowledged entry. The variable `USES` can name `batch_append`,
//! and `rejection` of membership changes.
//! `kills idle` and `kills dead-majority` instead record a fixed run for `progress`.
//! `kills partial-rejection` records a joint change of which the servers apply only a part.
//! `kills steady HEARTBEATS WRITES` records a run without faults for a benchmark.

#![allow(dead_code)] // The adapter uses the rest of the shared modules.

#[path = "../../../adapter/adapter_loop.rs"]
mod adapter_loop;
#[path = "../disk.rs"]
mod disk;
#[rustfmt::skip]
#[path = "../../../../../integrations/recorders/rust/raft_rs_trace.rs"]
mod raft_rs_trace;
#[rustfmt::skip]
#[path = "../../../../../integrations/recorders/rust/raft_trace.rs"]
mod raft_trace;

use disk::Disk;
use protobuf::Message as _;
use raft::eraftpb::{
    ConfChange, ConfChangeSingle, ConfChangeType, ConfChangeV2, Entry, EntryType, Message,
};
use raft::{Config, GetEntriesContext, RawNode, Ready, StateRole, Storage};
use raft_rs_trace::Recorder;

const VOTERS: [u64; 3] = [1, 2, 3];
const JOINING: u64 = 4;

fn uses(feature: &str) -> bool {
    std::env::var("USES").is_ok_and(|all| all.contains(feature))
}

struct Server {
    node: RawNode<Disk>,
    trace: Recorder,
}

impl Server {
    /// Starts a server that applies all entries after its snapshot again.
    fn start(id: u64, mut disk: Disk) -> Server {
        disk.applied = disk.snapshot.get_metadata().index;
        disk.conf_state = match disk.applied {
            0 => Disk::new(&VOTERS).conf_state,
            _ => disk.snapshot.get_metadata().get_conf_state().clone(),
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let config = Config {
            batch_append: uses("batch_append"),
            ..Config::new(id)
        };
        let node = RawNode::new(&config, disk, &logger).expect("config should be valid");
        let trace = Recorder::new(&node, &VOTERS, &[JOINING]);
        Server { node, trace }
    }

    fn restart(&mut self) {
        *self = Server::start(self.node.raft.id, self.node.store().clone());
    }

    fn act<R>(&mut self, act: impl FnOnce(&mut RawNode<Disk>) -> R) {
        self.trace.act(&mut self.node, act);
    }

    fn persist(&mut self) -> Ready {
        let ready = self.node.ready();
        let disk = self.node.mut_store();
        if !ready.snapshot().is_empty() {
            disk.install(ready.snapshot());
        }
        disk.append(ready.entries());
        if let Some(hard_state) = ready.hs() {
            disk.hard_state = hard_state.clone();
        }
        ready
    }

    /// Persists the next `Ready`, and restarts after a percentage of the buffered bytes is flushed.
    fn kill_during_flush(&mut self, percent: u64) {
        self.persist();
        let directory = std::env::var("RAFT_TRACE").expect("RAFT_TRACE should be set");
        let path = format!("{directory}/s{}.ndjson", self.node.raft.id);
        let file = std::fs::File::options().write(true).open(path).unwrap();
        let before = file.metadata().unwrap().len();
        self.trace.flush();
        let buffered = file.metadata().unwrap().len() - before;
        file.set_len(before + buffered * percent / 100).unwrap();
        self.restart();
    }

    fn process(&mut self, network: &mut Vec<Message>) {
        while self.node.has_ready() {
            let mut ready = self.persist();
            self.trace.flush();
            network.extend(ready.take_messages());
            network.extend(ready.take_persisted_messages());
            self.apply(ready.take_committed_entries());
            let mut light = self.node.advance(ready);
            self.trace.after_advance(&self.node, light.messages());
            if let Some(commit) = light.commit_index() {
                self.node.mut_store().hard_state.commit = commit;
            }
            self.trace.flush();
            network.extend(light.take_messages());
            self.apply(light.take_committed_entries());
            self.act(RawNode::advance_apply);
        }
    }

    fn apply(&mut self, committed: Vec<Entry>) {
        for entry in committed {
            let is_rejected = uses("rejection") && entry.index % 3 != 0;
            if entry.get_entry_type() == EntryType::EntryConfChange && !is_rejected {
                let change = ConfChange::parse_from_bytes(&entry.data).unwrap();
                self.act(|node| {
                    node.mut_store().conf_state = node.apply_conf_change(&change).unwrap()
                });
            }
            if entry.get_entry_type() == EntryType::EntryConfChangeV2 {
                // Only `partial-rejection` proposes such a change. A node ID of 0 rejects a part.
                let mut change = ConfChangeV2::parse_from_bytes(&entry.data).unwrap();
                if let Some(part) = change.changes.get_mut(1) {
                    part.node_id = 0;
                }
                self.act(|node| {
                    node.mut_store().conf_state = node.apply_conf_change(&change).unwrap()
                });
            }
            self.node.mut_store().applied = entry.index;
        }
    }

    /// Adds the joining server as a learner, or promotes it, if the leader may do so.
    fn change_membership(&mut self) {
        let (raft, members) = (&self.node.raft, &self.node.store().conf_state);
        if raft.has_pending_conf()
            || !raft.commit_to_current_term()
            || members.voters.contains(&JOINING)
        {
            return;
        }
        let change = ConfChange {
            change_type: match members.learners.is_empty() {
                true => ConfChangeType::AddLearnerNode,
                false => ConfChangeType::AddNode,
            },
            node_id: JOINING,
            ..Default::default()
        };
        self.act(|node| node.propose_conf_change(vec![], change));
    }

    /// Damages the disk of a follower. Returns false if it has no such vote or entry.
    fn forget(&mut self, what: &str) -> bool {
        let is_follower = self.node.raft.state == StateRole::Follower;
        let disk = self.node.mut_store();
        let (last, state) = (disk.last_index().unwrap(), &disk.hard_state);
        if !is_follower || last <= state.commit.max(disk.first_index().unwrap()) {
            return false;
        }
        if what == "vote" {
            return std::mem::take(&mut disk.hard_state.vote) != 0;
        }
        // Writing an entry again discards the entries after it.
        let previous = disk.entries(last - 1, last, None, GetEntriesContext::empty(false));
        disk.append(&previous.unwrap());
        true
    }
}

/// Delivers messages until none is left. A message to a server that is not in `servers` is lost.
fn settle(servers: &mut [Server]) {
    let mut network = vec![];
    servers[0].process(&mut network);
    while !network.is_empty() {
        let message = network.remove(0);
        if let Some(server) = servers.get_mut(message.to as usize - 1) {
            server.trace.step(&mut server.node, message).unwrap();
            server.process(&mut network);
        }
    }
    servers.iter_mut().for_each(|server| server.trace.flush());
}

/// Commits a command and stops all but the first `survivors` servers. The leader then appends more
/// commands and sends heartbeats.
fn run_ending(survivors: usize, commands: usize) {
    let start = |id| Server::start(id, Disk::new(&VOTERS));
    let mut servers: Vec<Server> = (1..=JOINING).map(start).collect();
    let propose = |node: &mut RawNode<Disk>| node.propose(vec![], "x".into()).unwrap();
    servers[0].act(RawNode::campaign);
    settle(&mut servers);
    servers[0].act(propose);
    settle(&mut servers);
    for _ in 0..commands {
        servers[0].act(propose);
        settle(&mut servers[..survivors]);
    }
    for _ in 0..20 {
        servers[0].act(RawNode::ping);
        settle(&mut servers[..survivors]);
    }
}

/// Sends heartbeats, and commits a command before every second one until the writes are done.
fn run_steady() {
    let number = |k| std::env::args().nth(k).unwrap().parse::<u64>().unwrap();
    let [heartbeats, writes] = [2, 3].map(number);
    let start = |id| Server::start(id, Disk::new(&VOTERS));
    let mut servers: Vec<Server> = (1..=JOINING).map(start).collect();
    servers[0].act(RawNode::campaign);
    settle(&mut servers);
    for k in 0..heartbeats {
        if k % 2 == 0 && k / 2 < writes {
            servers[0].act(|node| node.propose(vec![], format!("x{k}").into()).unwrap());
            settle(&mut servers);
        }
        servers[0].act(RawNode::ping);
        settle(&mut servers);
    }
}

/// Proposes to replace server 3 with the joining server.
fn run_partial_rejection() {
    let start = |id| Server::start(id, Disk::new(&VOTERS));
    let mut servers: Vec<Server> = (1..=JOINING).map(start).collect();
    let part = |change_type, node_id| ConfChangeSingle {
        change_type,
        node_id,
        ..Default::default()
    };
    let mut change = ConfChangeV2::default();
    change.changes.push(part(ConfChangeType::AddNode, JOINING));
    change.changes.push(part(ConfChangeType::RemoveNode, 3));
    servers[0].act(RawNode::campaign);
    settle(&mut servers);
    servers[0].act(|node| node.propose_conf_change(vec![], change).unwrap());
    settle(&mut servers);
    servers[0].act(|node| node.propose(vec![], "x".into()).unwrap());
    settle(&mut servers);
}

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("idle") => run_ending(VOTERS.len(), 0),
        Some("dead-majority") => run_ending(1, 12),
        Some("partial-rejection") => run_partial_rejection(),
        Some("steady") => run_steady(),
        _ => run_random(),
    }
}

fn run_random() {
    let argument = |k| std::env::args().nth(k);
    let [mut state, steps] = [1, 2].map(|k| argument(k).unwrap().parse::<u64>().unwrap());
    let forgotten = argument(3);
    let mut random = |bound: usize| {
        state = state.wrapping_mul(6364136223846793005).wrapping_add(1);
        (state >> 33) as usize % bound
    };
    let start = |id| Server::start(id, Disk::new(&VOTERS));
    let mut servers: Vec<Server> = (1..=JOINING).map(start).collect();
    let mut network: Vec<Message> = vec![];
    for step in 0..steps {
        let (chance, other) = (random(100), random(servers.len()));
        let leader = (0..servers.len())
            .filter(|k| servers[*k].node.raft.state == StateRole::Leader)
            .max_by_key(|k| servers[*k].node.raft.term);
        let k = if chance >= 20 && !network.is_empty() {
            let message = network.remove(random(network.len().min(3)));
            let k = message.to as usize - 1;
            let Server { node, trace } = &mut servers[k];
            if chance >= 25 {
                let _ = trace.step(node, message); // The library rejects responses from non-members.
            }
            k
        } else {
            let k = leader.filter(|_| chance >= 4).unwrap_or(other);
            let server = &mut servers[k];
            let disk = server.node.store();
            match chance {
                0..=2 if disk.applied >= disk.first_index().unwrap() => {
                    server.act(|node| node.mut_store().compact())
                }
                _ if leader != Some(k) && !server.node.raft.promotable() => {}
                _ if leader != Some(k) && (chance == 3 || network.is_empty()) => {
                    server.act(RawNode::campaign)
                }
                _ if leader != Some(k) => {}
                4..=5 => server.change_membership(),
                _ if chance % 3 == 0 => server.act(RawNode::ping),
                _ => server.act(|node| node.propose(vec![], format!("x{step}").into())),
            }
            k
        };
        let server = &mut servers[k];
        match random(100) {
            0..=14 => continue, // The next `Ready` combines several steps.
            15..=18 if server.node.has_ready() => server.kill_during_flush(random(100) as u64),
            19 => server.restart(),
            _ => {}
        }
        server.process(&mut network);
        if step > 30 && forgotten.as_ref().is_some_and(|what| server.forget(what)) {
            return server.restart();
        }
    }
}
