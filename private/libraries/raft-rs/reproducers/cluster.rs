//! Runs `RawNode`s in one thread, with the `Ready` loop of the library's documentation.
#![allow(dead_code)] // Each program uses only a part of this module.

use protobuf::Message as _;
use raft::prelude::*;
use raft::storage::MemStorage;
use std::process::exit;

pub struct Server {
    pub node: RawNode<MemStorage>,
    pub value: String,
    pub reads: Vec<ReadState>,
    /// Makes the server crash once, after it has written the entries of a `Ready`.
    pub crashes_before_hard_state: bool,
}

fn open(id: u64, storage: MemStorage, applied: u64) -> RawNode<MemStorage> {
    let config = Config {
        applied,
        max_size_per_msg: 4096,
        ..Config::new(id)
    };
    RawNode::new(
        &config,
        storage,
        &slog::Logger::root(slog::Discard, slog::o!()),
    )
    .unwrap()
}

impl Server {
    /// Restarts the node. The state machine is durable.
    pub fn restart(&mut self) {
        let raft = &self.node.raft;
        self.node = open(raft.id, raft.store().clone(), raft.raft_log.applied);
    }

    /// Returns true if the read with the given context may be served.
    pub fn can_read(&self, context: &[u8]) -> bool {
        let applied = self.node.raft.raft_log.applied;
        self.reads
            .iter()
            .any(|read| read.request_ctx == context && read.index <= applied)
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        for entry in entries.iter().filter(|entry| !entry.data.is_empty()) {
            if entry.get_entry_type() == EntryType::EntryConfChange {
                let change = ConfChange::parse_from_bytes(&entry.data).unwrap();
                let conf_state = self.node.apply_conf_change(&change).unwrap();
                self.node.store().wl().set_conf_state(conf_state);
            } else {
                self.value = String::from_utf8_lossy(&entry.data).into();
            }
        }
    }

    /// Processes one `Ready`, and returns its messages.
    fn process_ready(&mut self) -> Vec<Message> {
        let mut ready = self.node.ready();
        let mut sent = ready.take_messages();
        self.node.store().wl().append(ready.entries()).unwrap();
        if !ready.entries().is_empty() && std::mem::take(&mut self.crashes_before_hard_state) {
            self.restart();
            return sent;
        }
        if let Some(hard_state) = ready.hs() {
            self.node.store().wl().set_hardstate(hard_state.clone());
        }
        self.apply(ready.take_committed_entries());
        self.reads.extend(ready.take_read_states());
        sent.extend(ready.take_persisted_messages());
        let mut light = self.node.advance(ready);
        if let Some(commit) = light.commit_index() {
            self.node.store().wl().mut_hard_state().commit = commit;
        }
        sent.extend(light.take_messages());
        self.apply(light.take_committed_entries());
        self.node.advance_apply();
        sent
    }
}

#[derive(Default)]
pub struct Cluster {
    servers: Vec<Server>,
    /// The nodes that can reach only each other.
    pub partitioned: Vec<u64>,
    /// Every message sent so far, including the lost ones.
    pub sent: Vec<Message>,
}

impl Cluster {
    /// Creates nodes 1 through `size`, of which the first are voters.
    pub fn new(voters: u64, size: u64) -> Cluster {
        let mut cluster = Cluster::default();
        for id in 1..=size {
            let node = open(id, MemStorage::new_with_conf_state((1..=voters, [])), 0);
            cluster.servers.push(Server {
                node,
                value: String::new(),
                reads: vec![],
                crashes_before_hard_state: false,
            });
        }
        cluster
    }

    /// Creates a cluster like `new`, in which node 1 commits the value "old".
    pub fn start(voters: u64, size: u64) -> Cluster {
        let mut cluster = Cluster::new(voters, size);
        cluster.act(1, |node| node.campaign().unwrap());
        cluster.write(1, "old");
        cluster
    }

    pub fn server(&mut self, id: u64) -> &mut Server {
        &mut self.servers[id as usize - 1]
    }

    /// Calls a node, and then delivers messages until no node has any work left.
    pub fn act(&mut self, id: u64, call: impl FnOnce(&mut RawNode<MemStorage>)) {
        call(&mut self.server(id).node);
        while let Some(server) = self
            .servers
            .iter_mut()
            .find(|server| server.node.has_ready())
        {
            for message in server.process_ready() {
                self.sent.push(message.clone());
                if self.partitioned.contains(&message.from)
                    == self.partitioned.contains(&message.to)
                {
                    // `step` returns an error for a response from a node that is not a member.
                    let _ = self.server(message.to).node.step(message);
                }
            }
        }
    }

    /// Commits a value on a leader. Exits with 2 if that fails.
    pub fn write(&mut self, id: u64, value: &str) {
        self.act(id, |node| drop(node.propose(vec![], value.into())));
        let server = self.server(id);
        if server.value != value {
            eprintln!("setup failed: {value:?} was not committed");
            exit(2);
        }
        println!(
            "node {id} has committed {value:?} in term {}",
            server.node.raft.term
        );
    }

    /// Proposes a membership change on node 1.
    pub fn change(&mut self, change_type: ConfChangeType, node_id: u64) {
        let change = ConfChange {
            change_type,
            node_id,
            ..Default::default()
        };
        self.act(1, |node| node.propose_conf_change(vec![], change).unwrap());
    }
}

/// Exits with 1 if the bug has occurred, and otherwise with 0.
pub fn conclude(has_occurred: bool, symptom: &str) {
    if has_occurred {
        println!("REPRODUCED: {symptom}");
        exit(1);
    }
    println!("not reproduced");
}
