//! raft-rs 0.7.0 serves a stale read with `ReadOnlyOption::Safe` on a leader that has been removed.
//! No message is lost or delayed. Exits with 1 if the bug occurs, and with 2 if the setup fails.

use protobuf::Message as _;
use raft::prelude::*;
use raft::storage::MemStorage;
use std::process::exit;

struct Server {
    node: RawNode<MemStorage>,
    value: String,
    read_index: Option<u64>,
}

impl Server {
    fn new(id: u64) -> Server {
        let storage = MemStorage::new_with_conf_state((vec![1, 2], vec![]));
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&Config::new(id), storage, &logger).unwrap();
        Server {
            node,
            value: String::new(),
            read_index: None,
        }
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
        if let Some(hard_state) = ready.hs() {
            self.node.store().wl().set_hardstate(hard_state.clone());
        }
        self.apply(ready.take_committed_entries());
        if let Some(read) = ready.read_states().last() {
            self.read_index = Some(read.index);
        }
        sent.extend(ready.take_persisted_messages());
        let mut light = self.node.advance(ready);
        sent.extend(light.take_messages());
        self.apply(light.take_committed_entries());
        self.node.advance_apply();
        sent
    }
}

/// Delivers all messages until no server has any work left.
fn settle(servers: &mut [Server]) {
    while let Some(server) = servers.iter_mut().find(|server| server.node.has_ready()) {
        for message in server.process_ready() {
            // `step` returns an error for a response from a server that has been removed.
            let _ = servers[message.to as usize - 1].node.step(message);
        }
    }
}

/// Elects the server at position `at`, and commits a value there.
fn elect_and_write(servers: &mut [Server], at: usize, value: &str) {
    servers[at].node.campaign().unwrap();
    settle(servers);
    let _ = servers[at].node.propose(vec![], value.into());
    settle(servers);
    if servers[at].value != value {
        eprintln!("setup failed: {value:?} was not committed");
        exit(2);
    }
    println!(
        "node {} has committed {value:?} in term {}",
        at + 1,
        servers[at].node.raft.term
    );
}

fn main() {
    let mut servers = [Server::new(1), Server::new(2)];
    elect_and_write(&mut servers, 0, "old");

    let removal = ConfChange {
        change_type: ConfChangeType::RemoveNode,
        node_id: 1,
        ..Default::default()
    };
    servers[0]
        .node
        .propose_conf_change(vec![], removal)
        .unwrap();
    settle(&mut servers);
    elect_and_write(&mut servers, 1, "new");

    servers[0].node.read_index(b"read".to_vec());
    settle(&mut servers);
    let Server {
        node,
        value,
        read_index,
    } = &servers[0];
    let applied = node.raft.raft_log.applied;
    println!("node 1: read index {read_index:?}, applied index {applied}, value {value:?}");
    if read_index.is_some_and(|index| index <= applied) && value != "new" {
        println!("REPRODUCED: a read misses a committed write");
        exit(1);
    }
    println!("not reproduced");
}
