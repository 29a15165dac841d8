//! A cluster of raft-io nodes with the default configuration. A `side` lists the nodes that can
//! reach each other. Messages to other nodes are lost.

#![allow(dead_code)] // Each program uses only a part of this module.

use raft_io::{Action, Event, RaftConfig, RaftNode};
use std::collections::{BTreeMap, VecDeque};
use std::process::exit;

#[derive(Default)]
pub struct Cluster {
    pub nodes: BTreeMap<u64, RaftNode>,
    /// The commands that each node has applied, with their indexes.
    pub applied: BTreeMap<u64, Vec<(u64, String)>>,
    /// The IDs of the reads that have become ready.
    pub ready_reads: Vec<u64>,
}

/// Exits with code 2, because the scenario did not reach its starting point.
pub fn setup_failed(reason: &str) -> ! {
    eprintln!("setup failed: {reason}");
    exit(2)
}

/// Exits with code 1 if the bug occurred, and with code 0 otherwise.
pub fn finish(is_reproduced: bool, symptom: &str) -> ! {
    if is_reproduced {
        println!("REPRODUCED: {symptom}");
        exit(1)
    }
    println!("not reproduced");
    exit(0)
}

impl Cluster {
    pub fn new(voters: &[u64]) -> Cluster {
        let mut cluster = Cluster::default();
        for &id in voters {
            cluster.start(id, voters);
        }
        cluster
    }

    /// Starts a node, or restarts it from its log.
    pub fn start(&mut self, id: u64, voters: &[u64]) {
        let log = self.nodes.get(&id).map(|node| node.log().clone());
        let config = RaftConfig::new(id, voters.to_vec());
        self.nodes
            .insert(id, RaftNode::with_log(config, log.unwrap_or_default()));
        self.applied.insert(id, vec![]);
    }

    /// Gives an event to a node, and delivers all resulting messages in order. Returns the
    /// undelivered messages with their recipients.
    pub fn step(&mut self, id: u64, event: Event, side: &[u64]) -> Vec<(u64, Event)> {
        let (mut queue, mut undelivered) = (VecDeque::from([(id, event)]), vec![]);
        while let Some((id, event)) = queue.pop_front() {
            let actions = self.nodes.get_mut(&id).unwrap().step(event);
            for action in actions
                .inspect_err(|error| println!("node {id}: {error}"))
                .unwrap_or_default()
            {
                match action {
                    Action::Send { to, message } if side.contains(&to) => {
                        queue.push_back((to, Event::Message(message)))
                    }
                    Action::Send { to, message } => undelivered.push((to, Event::Message(message))),
                    Action::Apply { index, command, .. } => {
                        let command = String::from_utf8(command).unwrap();
                        self.applied.get_mut(&id).unwrap().push((index, command));
                    }
                    Action::ReadReady { id, .. } => self.ready_reads.push(id),
                    _ => {}
                }
            }
        }
        undelivered
    }

    /// Ticks the `timers` until one of those nodes leads a term after `term`, and returns it.
    pub fn elect(&mut self, timers: &[u64], term: u64, side: &[u64]) -> Option<u64> {
        let leader = timers.iter().copied().cycle().take(10_000).find(|id| {
            self.step(*id, Event::Tick, side);
            self.nodes[id].is_leader() && self.nodes[id].term() > term
        })?;
        println!("node {leader} leads term {}", self.nodes[&leader].term());
        Some(leader)
    }

    /// Elects one of the nodes of a side that has a majority.
    pub fn must_elect(&mut self, term: u64, side: &[u64]) -> u64 {
        self.elect(side, term, side)
            .unwrap_or_else(|| setup_failed("no leader was elected"))
    }

    /// Proposes a command and waits for a heartbeat. Returns true if the leader has applied it.
    pub fn write(&mut self, leader: u64, command: &str, side: &[u64]) -> bool {
        self.step(leader, Event::Propose(command.into()), side);
        for _ in 0..10 {
            self.step(leader, Event::Tick, side);
        }
        self.has_applied(leader, command)
    }

    pub fn must_write(&mut self, leader: u64, command: &str, side: &[u64]) {
        if !self.write(leader, command, side) {
            setup_failed("a write was not committed");
        }
        println!("node {leader} has committed {command:?}");
    }

    pub fn has_applied(&self, id: u64, command: &str) -> bool {
        self.applied[&id]
            .iter()
            .any(|(_, applied)| applied == command)
    }

    /// Reads on a node that can reach no other. Returns true if the read is ready without `command`.
    pub fn read_misses(&mut self, id: u64, command: &str) -> bool {
        const READ: u64 = 99;
        self.step(id, Event::Read { id: READ }, &[id]);
        let is_ready = self.ready_reads.contains(&READ);
        println!(
            "node {id}: read ready: {is_ready}, applied: {:?}",
            self.applied[&id]
        );
        is_ready && !self.has_applied(id, command)
    }
}

pub fn without(ids: &[u64], id: u64) -> Vec<u64> {
    ids.iter().copied().filter(|other| *other != id).collect()
}
