//! In raft-rs 0.7.0, a sole voter sends entries before its new term is persisted. After a crash, it
//! reuses the term, and a learner applies a command that was never committed.
//! Exits with 1 if the bug occurs, and with 2 if the setup fails.

use raft::prelude::*;
use raft::storage::MemStorage;
use std::process::exit;

struct Server {
    node: RawNode<MemStorage>,
    applied: Vec<(u64, String)>,
}

impl Server {
    fn start(id: u64) -> Server {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Server {
            node: RawNode::new(&Config::new(id), empty_storage(), &logger).unwrap(),
            applied: vec![],
        }
    }

    fn apply(&mut self, entries: Vec<Entry>) {
        for entry in entries.iter().filter(|entry| !entry.data.is_empty()) {
            self.applied
                .push((entry.index, String::from_utf8_lossy(&entry.data).into()));
        }
    }

    /// Processes one `Ready`, and returns its messages.
    fn process_ready(&mut self) -> Vec<Message> {
        let mut ready = self.node.ready();
        let mut sent = ready.take_messages();
        self.apply(ready.take_committed_entries());
        self.node.store().wl().append(ready.entries()).unwrap();
        if let Some(hard_state) = ready.hs() {
            self.node.store().wl().set_hardstate(hard_state.clone());
        }
        sent.extend(ready.take_persisted_messages());
        let mut light = self.node.advance(ready);
        sent.extend(light.take_messages());
        self.apply(light.take_committed_entries());
        self.node.advance_apply();
        sent
    }
}

/// Returns the storage of a new group with voter 1 and learner 2.
fn empty_storage() -> MemStorage {
    MemStorage::new_with_conf_state((vec![1], vec![2]))
}

fn main() {
    let mut servers = [1, 2].map(Server::start);

    // Node 1 wins term 1 by itself. Its disk is slow, so none of its asynchronous writes finishes.
    // Meanwhile it sends only `Ready::messages`, which need not wait for storage.
    servers[0].node.campaign().unwrap();
    servers[0].node.propose(vec![], "x".into()).unwrap();
    while servers[0].node.has_ready() {
        let mut ready = servers[0].node.ready();
        servers[0]
            .node
            .store()
            .wl()
            .append(ready.entries())
            .unwrap();
        for message in ready.take_messages() {
            servers[1].node.step(message).unwrap();
        }
        servers[0].node.advance_append_async(ready);
        for response in servers[1].process_ready() {
            servers[0].node.step(response).unwrap();
        }
    }

    // Node 1 crashes, which loses those writes, and wins term 1 again.
    servers[0] = Server::start(1);
    servers[0].node.campaign().unwrap();
    servers[0].node.propose(vec![], "y".into()).unwrap();
    while let Some(server) = servers.iter_mut().find(|server| server.node.has_ready()) {
        for message in server.process_ready() {
            servers[message.to as usize - 1].node.step(message).unwrap();
        }
    }

    let [voter, learner] = &servers;
    println!(
        "voter applied {:?}, learner applied {:?}",
        voter.applied, learner.applied
    );
    if voter.applied.is_empty() || learner.applied.is_empty() {
        eprintln!("setup failed: a node applied nothing");
        exit(2);
    }
    if voter.applied != learner.applied {
        println!("REPRODUCED: two nodes applied different commands at one index");
        exit(1);
    }
    println!("not reproduced");
}
