//! The adapter for raft-io. See docs/reference/adapter-protocol.md.

#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;
mod disk;
mod encode;

use adapter_loop::{Machine, Outcome, Read, Server, Step, Stop, id, items, name, text};
use disk::Disk;
use raft_io::{Action, Event, MemoryLog, Message, RaftConfig, RaftLog, RaftNode};
use serde_json::{Value, json};

/// The maximum election timeout. The minimum is one tick, so a single tick ends a follower's
/// contact with its leader, and almost never starts an election.
const MAX_TIMEOUT_TICKS: u32 = 100_000;

struct Node {
    raft: RaftNode<Disk>,
    config: RaftConfig,
    /// The log that would survive a crash.
    durable: MemoryLog,
    machine: Machine,
    has_changes: bool,
    is_initial_voter: bool,
    // The library keeps the following state private, so the adapter infers it from the actions.
    /// The term in which the server last requested pre-votes, until it knows a leader.
    pre_vote_term: Option<u64>,
    /// The target of a transfer that has not sent `TimeoutNow` yet.
    transfer_target: Option<u64>,
    read: Read,
}

impl Node {
    fn open(config: RaftConfig, log: MemoryLog, has_changes: bool, is_initial_voter: bool) -> Node {
        Node {
            raft: RaftNode::with_log(config.clone(), Disk::new(log.clone())),
            config,
            machine: log
                .snapshot()
                .map(|it| Machine::load(&it.data))
                .unwrap_or_default(),
            durable: log,
            has_changes,
            is_initial_voter,
            pre_vote_term: None,
            transfer_target: None,
            read: Read::default(),
        }
    }

    fn step(&mut self, event: Event) -> Result<Vec<Action>, Stop> {
        self.raft
            .step(event)
            .map_err(|error| Stop::Refused(error.to_string()))
    }

    /// Counts the writes of a step, and then performs its actions. `request` is the encoded message
    /// that caused the step, or null.
    fn perform(
        &mut self,
        actions: Vec<Action>,
        request: &Value,
        step: &mut Step<Message>,
    ) -> Outcome {
        for log in self.raft.log().take_synced() {
            self.durable = log;
            step.wrote()?;
        }
        for action in actions {
            match action {
                Action::Send { to, message } => {
                    if matches!(message, Message::TimeoutNow(_)) {
                        self.transfer_target = None;
                    }
                    let mut encoded =
                        encode::message(&message, request, self.read.round, self.has_changes);
                    encoded["dest"] = name(to).into();
                    step.send(message, encoded)?;
                }
                Action::Apply { command, .. } => self.machine.execute(&command),
                Action::RestoreSnapshot { data, .. } => self.machine = Machine::load(&data),
                Action::ReadReady { id, .. } if id == self.read.round => self.read.index = 0,
                _ => {}
            }
        }
        if self.raft.leader().is_some() {
            self.pre_vote_term = None;
        }
        if !self.raft.is_leader() {
            (self.transfer_target, self.read) = (None, Read::default());
        }
        Ok(())
    }

    fn time_out(&mut self) -> Result<Vec<Action>, Stop> {
        for _ in 0..MAX_TIMEOUT_TICKS {
            let actions = self.step(Event::Tick)?;
            if !actions.is_empty() || self.raft.is_leader() {
                self.pre_vote_term = Some(self.raft.term());
                return Ok(actions);
            }
        }
        Err(Stop::Refused("the election timer did not fire".into()))
    }

    /// Waits for an election timeout if a transfer is pending. The leader's messages are lost.
    fn wait_for_transfer(&mut self) -> Result<Vec<Action>, Stop> {
        if self.transfer_target.is_some() {
            for _ in 0..MAX_TIMEOUT_TICKS {
                self.step(Event::Tick)?;
            }
        }
        Ok(vec![])
    }

    fn begin_read(&mut self) -> Result<Vec<Action>, Stop> {
        let round = self.read.round + 1;
        let actions = self.step(Event::Read { id: round })?;
        // A new leader postpones the read, and does nothing yet.
        if !actions.is_empty() {
            self.read = Read {
                round,
                index: self.raft.commit_index(),
            };
        }
        Ok(actions)
    }
}

impl Server for Node {
    type Message = Message;
    const LIBRARY: [&'static str; 2] = ["raft-io", "1.0.0"];
    const FIXED_OPTIONS: &'static [&'static str] = &["PreVote", "ProgressReset"];
    const SUPPORTED_OPTIONS: &'static [&'static str] = &[
        "Compaction",
        "SingleServerChanges",
        "LeadershipTransfer",
        "ReadIndex",
    ];
    const AUTOMATIC_ACTIONS: &'static [&'static str] = &["StepDown"];

    fn start(id: u64, _: &[u64], voters: &[u64], options: &[&str]) -> Node {
        let config = RaftConfig::new(id, voters.to_vec())
            .with_election_timeout(1, MAX_TIMEOUT_TICKS)
            .with_heartbeat_interval(1)
            .with_max_batch(2);
        let has_changes = options.contains(&"SingleServerChanges");
        Node::open(config, MemoryLog::new(), has_changes, voters.contains(&id))
    }

    fn act(&mut self, action: &str, args: &Value, step: &mut Step<Message>) -> Outcome {
        let target = || id(&args["j"]);
        let is_learner = args.get("j").is_some() && self.raft.learners().contains(&target());
        let actions = match action {
            "BecomePreCandidate" => self.time_out(),
            "AppendEntries" | "InstallSnapshot" | "LeaderContactLapsed" => self.step(Event::Tick),
            "ClientRequest" => self.step(Event::Propose(text(&args["v"]).into())),
            "TakeSnapshot" => self.step(Event::Snapshot {
                index: self.raft.last_applied(),
                data: self.machine.save(),
            }),
            "AddServer" if is_learner => self.step(Event::PromoteLearner(target())),
            "AddServer" => self.step(Event::AddServer(target())),
            "AddLearner" => self.step(Event::AddLearner(target())),
            "RemoveServer" | "RemoveLearner" => self.step(Event::RemoveServer(target())),
            "TransferLeadership" => {
                self.transfer_target = Some(target());
                self.step(Event::TransferLeadership(target()))
            }
            "AbortTransfer" => self.wait_for_transfer(),
            "BeginReadRound" => self.begin_read(),
            _ => Err(Stop::Refused(format!(
                "the adapter does not support {action}"
            ))),
        }?;
        self.perform(actions, &Value::Null, step)
    }

    fn receive(
        &mut self,
        mut message: Message,
        encoded: &Value,
        step: &mut Step<Message>,
    ) -> Outcome {
        if let Message::AppendEntries(m) = &mut message {
            m.entries.truncate(items(&encoded["entries"]).len());
        }
        let actions = self.step(Event::Message(message.clone()))?;
        match message {
            Message::RequestVote(_) if actions.is_empty() => Err(Stop::Lost),
            _ => self.perform(actions, encoded, step),
        }
    }

    fn restart(&mut self) {
        let log = self.durable.clone();
        *self = Node::open(
            self.config.clone(),
            log,
            self.has_changes,
            self.is_initial_voter,
        );
    }

    fn observe(&mut self) -> (Value, &Machine) {
        let (raft, log) = (&self.raft, self.raft.log());
        let entries = log.entries(log.snapshot_index() + 1, log.last_index());
        let mut state = json!({
            "currentTerm": raft.term(), "votedFor": log.hard_state().voted_for.map(name),
            "role": format!("{:?}", raft.role()), "log": encode::entries(&entries, self.has_changes),
            "snapshot": log.snapshot().map_or(json!({"lastIncludedIndex": 0}), |it| encode::snapshot(&it)),
            "commitIndex": raft.commit_index(), "lastApplied": raft.last_applied(),
            "readRound": self.read.round, "readIndex": self.read.index,
        });
        // The library reports a pre-candidate as a follower.
        if self.pre_vote_term == Some(raft.term()) {
            state["role"] = "PreCandidate".into();
        }
        if let Some(target) = self.transfer_target {
            state["transferTarget"] = name(target).into();
        }
        // A server that joins later counts itself as a voter until it receives a configuration.
        if self.is_initial_voter {
            state["configuration"] = encode::configuration(raft.members(), raft.learners());
        }
        (state, &self.machine)
    }
}

fn main() {
    adapter_loop::serve::<Node>();
}
