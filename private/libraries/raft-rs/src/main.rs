//! The adapter for TiKV's raft-rs. See docs/reference/adapter-protocol.md.
//!
//! Every call goes through the recorder, so `RAFT_TRACE` must name a directory.

#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;
mod disk;
#[rustfmt::skip]
#[path = "../../../../integrations/recorders/rust/raft_rs_trace.rs"]
mod raft_rs_trace;
#[rustfmt::skip]
#[path = "../../../../integrations/recorders/rust/raft_trace.rs"]
mod raft_trace;
mod reads;
mod recording;
mod server;

use adapter_loop::{Machine, Outcome, Read, Step, Stop, id, ids, items, name, text};
use disk::Disk;
use raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, Message, MessageType,
};
use raft::{Config, INVALID_ID, ProgressState, SnapshotStatus, StateRole};
use reads::{Envelope, Reads};
use recording::Recording;
use serde_json::Value;
use server::{Node, Server, Settings};

/// The minimum election timeout. The library randomizes timeouts with a generator that cannot be
/// seeded, so the adapter sets a node's elapsed time instead of counting ticks.
const ELECTION_TICKS: usize = 10;

fn single(change_type: ConfChangeType, node_id: u64) -> ConfChangeSingle {
    ConfChangeSingle {
        change_type,
        node_id,
        ..Default::default()
    }
}

/// Returns the membership change that an action requests, or `None` for any other action.
fn change_for(action: &str, args: &Value, voters: &[u64]) -> Option<ConfChangeV2> {
    use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
    let mut change = ConfChangeV2::default();
    let changes = match action {
        "AddServer" => vec![single(AddNode, id(&args["j"]))],
        "AddLearner" => vec![single(AddLearnerNode, id(&args["j"]))],
        "RemoveServer" | "RemoveLearner" => vec![single(RemoveNode, id(&args["j"]))],
        "ChangeConfiguration" => {
            change.transition = ConfChangeTransition::Implicit;
            let new = ids(&args["newVoters"]);
            let added = new.iter().filter(|id| !voters.contains(id));
            let removed = voters.iter().filter(|id| !new.contains(id));
            let added = added.map(|id| single(AddNode, *id));
            added
                .chain(removed.map(|id| single(RemoveNode, *id)))
                .collect()
        }
        _ => return None,
    };
    change.changes = changes.into();
    Some(change)
}

/// Ends two election timeouts without a response. The first one only resets the leader's records.
fn lose_quorum(node: &mut Node) -> raft::Result<()> {
    let check = Message {
        msg_type: MessageType::MsgCheckQuorum,
        ..Default::default()
    };
    node.raft.step(check.clone())?;
    node.raft.step(check)
}

/// Ends the election timeout that limits a transfer, as if a quorum had responded during it.
fn expire_transfer(node: &mut Node) {
    for (_, progress) in node.raft.mut_prs().iter_mut() {
        progress.recent_active = true;
    }
    node.raft.election_elapsed = ELECTION_TICKS;
    node.tick();
}

impl Server {
    /// Reports each unacknowledged snapshot as failed, and sends heartbeats.
    fn send_heartbeats(&mut self) {
        let peers = self.node.raft.prs().iter();
        let waiting = peers.filter(|(_, progress)| progress.state == ProgressState::Snapshot);
        for id in waiting.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.call(|node| node.report_snapshot(id, SnapshotStatus::Failure));
        }
        self.call(Node::ping);
        // The library counts responses for each read, and the specification for a whole round. They
        // would disagree if a forwarded read followed an unconfirmed round.
        if self.read.index == 0 {
            for request in std::mem::take(&mut self.reads.forwarded) {
                self.step_read(request);
            }
        }
    }

    fn step_read(&mut self, message: Message) {
        // The library may reject a message from a server that is not a member.
        let _ = self.recorder.step(&mut self.node, message);
    }

    /// Handles the reads that have arrived with a message from the current term.
    fn receive_reads(&mut self, carrier: MessageType, reads: Vec<Message>) {
        if matches!(carrier, MessageType::MsgAppend | MessageType::MsgHeartbeat) {
            // A response with a higher index would commit entries, unseen by the specification.
            let committed = self.node.raft.raft_log.committed;
            for response in reads.into_iter().filter(|read| read.index <= committed) {
                self.step_read(response);
            }
            // The context is longer than that of a read round, and unique across restarts.
            let context = [self.node.raft.id, self.recording.lines as u64]
                .map(u64::to_be_bytes)
                .concat();
            self.reads.begin(&context);
            self.call(|node| node.read_index(context));
        } else if self.node.raft.state == StateRole::Leader && !reads.is_empty() {
            self.reads.forwarded = reads;
        }
    }

    fn begin_read(&mut self) {
        let round = self.read.round + 1;
        let pending = self.node.raft.pending_read_count();
        let context = server::round_context(self.node.raft.term, round);
        self.call(|node| node.read_index(context.into()));
        let raft = &self.node.raft;
        // A new leader drops the request.
        if raft.pending_read_count() > pending || raft.ready_read_count() > 0 {
            self.reads.begin(&context);
            self.read = Read {
                round,
                index: raft.raft_log.committed,
            };
        }
    }

    /// Makes the library calls that an action stands for.
    fn request(&mut self, action: &str, args: &Value) -> raft::Result<()> {
        if let Some(change) = change_for(action, args, &self.node.store().conf_state.voters) {
            // The library would append an empty entry instead.
            if self.node.raft.has_pending_conf() {
                return Err(raft::Error::ProposalDropped);
            }
            return self.call(|node| node.propose_conf_change(vec![], change));
        }
        match action {
            "Timeout" | "BecomePreCandidate" => {
                self.node.raft.election_elapsed = 2 * ELECTION_TICKS;
                self.call(Node::tick);
            }
            "LeaderContactLapsed" => self.node.raft.election_elapsed = ELECTION_TICKS,
            "QuorumContactLapsed" => self.call(lose_quorum)?,
            "StepDown" => self.call(|node| node.raft.become_follower(node.raft.term, INVALID_ID)),
            "ClientRequest" => self.call(|node| node.propose(vec![], text(&args["v"]).into()))?,
            "AppendEntries" | "InstallSnapshot" => self.send_heartbeats(),
            "TakeSnapshot" => self.call(|node| node.mut_store().compact()),
            "TransferLeadership" => self.call(|node| node.transfer_leader(id(&args["j"]))),
            "AbortTransfer" => self.call(expire_transfer),
            "BeginReadRound" => self.begin_read(),
            _ => unreachable!("no supported option has the action {action}"),
        }
        Ok(())
    }
}

impl adapter_loop::Server for Server {
    type Message = Envelope;
    const LIBRARY: [&'static str; 2] = ["raft-rs", "0.7.0"];
    const FIXED_OPTIONS: &'static [&'static str] =
        &["LeaderNoOp", "ProgressReset", "ConfigurationAppliedLate"];
    const SUPPORTED_OPTIONS: &'static [&'static str] = &[
        "PreVote",
        "CheckQuorum",
        "LeadershipTransfer",
        "SingleServerChanges",
        "JointConsensus",
        "Compaction",
        "ReadIndex",
    ];
    const AUTOMATIC_ACTIONS: &'static [&'static str] = &["AppendNewConfiguration"];
    const MAY_DECLINE: &'static [&'static str] = &[
        // A new leader changes the membership only after it has applied all inherited entries.
        "ChangeConfiguration",
        "AppendNewConfiguration",
        "AddLearner",
        "RemoveLearner",
        // A removed leader drops proposals, and does not recount the confirmations of its reads.
        "ClientRequest",
        "ServeRead",
    ];

    fn start(id: u64, ids: &[u64], voters: &[u64], options: &[&str]) -> Server {
        if id == ids[0] {
            Recording::delete_all();
        }
        let config = Config {
            id,
            election_tick: ELECTION_TICKS,
            heartbeat_tick: 1,
            max_size_per_msg: 64,
            max_inflight_msgs: 4,
            pre_vote: options.contains(&"PreVote"),
            check_quorum: options.contains(&"CheckQuorum"),
            ..Default::default()
        };
        let joining = ids
            .iter()
            .copied()
            .filter(|id| !voters.contains(id))
            .collect();
        let settings = Settings {
            config,
            voters: voters.to_vec(),
            forwards_reads: options.contains(&"ReadIndex"),
            joining,
        };
        let (node, recorder) = server::open(&settings, Disk::new(voters));
        Server {
            node,
            recorder,
            recording: Recording::open(id),
            read: Read::default(),
            reads: Reads::default(),
            denials: vec![],
            settings,
        }
    }

    fn act(&mut self, action: &str, args: &Value, step: &mut Step<Envelope>) -> Outcome {
        let lines = self.recording.lines;
        self.request(action, args)
            .map_err(|error| Stop::Refused(error.to_string()))?;
        self.process_ready(step)?;
        if matches!(action, "Timeout" | "BecomePreCandidate") {
            if self.recording.lines == lines {
                return Err(Stop::Refused("the server did not campaign".into()));
            }
            self.denials.clear();
        }
        Ok(())
    }

    fn receive(
        &mut self,
        Envelope { mut message, reads }: Envelope,
        encoded: &Value,
        step: &mut Step<Envelope>,
    ) -> Outcome {
        let (kind, term) = (message.msg_type, message.term);
        if kind == MessageType::MsgAppend {
            message.entries.truncate(items(&encoded["entries"]).len());
        }
        // The library counts only the first response of each voter.
        if let MessageType::MsgRequestVoteResponse | MessageType::MsgRequestPreVoteResponse = kind {
            let vote = (kind, message.from, self.node.raft.term);
            if message.reject {
                self.denials.push(vote);
            } else if self.denials.contains(&vote) {
                return Err(Stop::Lost);
            }
        }
        let lines = self.recording.lines;
        let _ = self.recorder.step(&mut self.node, message);
        self.reads.enter_term(self.node.raft.term);
        if self.settings.forwards_reads && term == self.node.raft.term {
            self.receive_reads(kind, reads);
        }
        self.process_ready(step)?;
        if self.recording.lines == lines {
            return Err(Stop::Lost);
        }
        Ok(())
    }

    fn forward(&mut self, command: &str, leader: u64) -> Option<Envelope> {
        if self.node.raft.id == leader || self.node.raft.leader_id != leader {
            return None;
        }
        self.call(|node| node.propose(vec![], command.into()))
            .ok()?;
        let mut ready = self.node.ready();
        let message = ready.take_persisted_messages().remove(0);
        self.node.advance(ready);
        Some(Envelope {
            message,
            reads: vec![],
        })
    }

    fn take_reads(&mut self) -> Option<Value> {
        self.reads.marks(self.node.store().applied)
    }

    fn restart(&mut self) {
        self.reads = Reads::default();
        (self.node, self.recorder) = server::open(&self.settings, self.node.store().clone());
        self.process_ready(&mut Step::new(None))
            .expect("recovery should have no crash point");
    }

    fn observe(&mut self) -> (Value, &Machine) {
        let disk = self.node.store();
        let mut state = self.recording.report_state();
        // The recorder writes no line for a step that only applies entries, so its value can lag.
        state["lastApplied"] = disk.applied.into();
        // It also omits a removed leader's configuration, and the progress of a server that has rejoined.
        let raft = &self.node.raft;
        if raft.state == StateRole::Leader {
            state["configuration"] = raft_rs_trace::configuration(&disk.conf_state);
            for (id, progress) in raft.prs().iter().filter(|(id, _)| **id != raft.id) {
                state["nextIndex"][name(*id)] = progress.next_idx.into();
                state["matchIndex"][name(*id)] = progress.matched.into();
            }
        }
        if !disk.snapshot.is_empty() {
            let conf_state = disk.snapshot.get_metadata().get_conf_state();
            state["snapshot"]["configuration"] = raft_rs_trace::configuration(conf_state);
        }
        state["readRound"] = self.read.round.into();
        state["readIndex"] = self.read.index.into();
        (state, &disk.machine)
    }
}

fn main() {
    adapter_loop::serve::<Server>();
}
