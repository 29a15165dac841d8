//! A recorded raft-rs node, and the loop that processes each `Ready`.

use crate::adapter_loop::{Outcome, Read, Step};
use crate::disk::Disk;
use crate::raft_rs_trace::Recorder;
use crate::reads::{Envelope, Reads};
use crate::recording::Recording;
use protobuf::Message as _;
use raft::eraftpb::{ConfChangeV2, Entry, EntryType, Message, MessageType};
use raft::{Config, RawNode, Ready, StateRole};

pub type Node = RawNode<Disk>;

pub struct Settings {
    pub config: Config,
    pub voters: Vec<u64>,
    pub joining: Vec<u64>,
    /// True if the server begins reads as a follower.
    pub forwards_reads: bool,
}

pub struct Server {
    pub node: Node,
    pub recorder: Recorder,
    pub recording: Recording,
    pub read: Read,
    pub reads: Reads,
    /// The type, sender and local term of each denied vote since the last election timeout.
    pub denials: Vec<(MessageType, u64, u64)>,
    pub settings: Settings,
}

/// Starts a node from its storage, and its recorder.
pub fn open(settings: &Settings, disk: Disk) -> (Node, Recorder) {
    let config = Config {
        applied: disk.applied,
        ..settings.config.clone()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let node = RawNode::new(&config, disk, &logger).expect("config should be valid");
    let recorder = Recorder::new(&node, &settings.voters, &settings.joining);
    (node, recorder)
}

/// Returns the context for a read round. It includes the term, because the rounds start over in
/// each term, while a read from an earlier term may still be pending.
pub fn round_context(term: u64, round: u64) -> [u8; 8] {
    (term << 32 | round).to_be_bytes()
}

/// Returns the read round in the context of a heartbeat or a read, or 0 if there is none.
fn read_round(context: &[u8]) -> u64 {
    context.try_into().map_or(0, u64::from_be_bytes) & u64::from(u32::MAX)
}

impl Server {
    /// Calls `act` on the node through the recorder.
    pub fn call<R>(&mut self, act: impl FnOnce(&mut Node) -> R) -> R {
        self.recorder.act(&mut self.node, act)
    }

    /// Processes the node's work until there is none.
    pub fn process_ready(&mut self, step: &mut Step<Envelope>) -> Outcome {
        self.reads.enter_term(self.node.raft.term);
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            let sent = self.send(ready.take_messages(), step);
            if sent.is_err() && !ready.entries().is_empty() {
                Recording::mark_torn();
            }
            sent?;
            self.persist(&ready, step)?;
            self.send(ready.take_persisted_messages(), step)?;
            self.apply(&ready.take_committed_entries());
            let mut served = ready
                .read_states()
                .iter()
                .map(|read| read_round(&read.request_ctx));
            if served.any(|round| round == self.read.round) {
                self.read.index = 0;
            }
            self.reads.confirmed.extend(ready.take_read_states());
            let mut light = self.node.advance(ready);
            self.recorder.after_advance(&self.node, light.messages());
            if let Some(commit) = light.commit_index() {
                self.node.mut_store().hard_state.commit = commit;
                self.wrote(step)?;
            }
            self.send(light.take_messages(), step)?;
            self.apply(&light.take_committed_entries());
            self.call(Node::advance_apply);
        }
        if self.node.raft.state != StateRole::Leader {
            self.read = Read::default();
        }
        self.flush();
        Ok(())
    }

    /// Writes the entries and then the hard state, as the library's documentation does. A snapshot is
    /// written together with the hard state, which must cover it.
    fn persist(&mut self, ready: &Ready, step: &mut Step<Envelope>) -> Outcome {
        let has_snapshot = !ready.snapshot().is_empty();
        if has_snapshot {
            self.node.mut_store().install(ready.snapshot());
        }
        self.node.mut_store().append(ready.entries());
        if let Some(hard_state) = ready.hs() {
            if !has_snapshot && !ready.entries().is_empty() {
                self.wrote(step).inspect_err(|_| Recording::mark_torn())?;
            }
            self.node.mut_store().hard_state = hard_state.clone();
        }
        if ready.must_sync() || ready.hs().is_some() {
            self.wrote(step)?;
        }
        Ok(())
    }

    fn flush(&mut self) {
        self.recorder.flush();
        self.recording.read_new_lines();
    }

    fn wrote(&mut self, step: &mut Step<Envelope>) -> Outcome {
        self.flush();
        step.wrote()
    }

    /// Sends messages in their recorded form, with the fields that the recorder cannot know.
    fn send(&mut self, messages: Vec<Message>, step: &mut Step<Envelope>) -> Outcome {
        use MessageType::{MsgReadIndex, MsgReadIndexResp};
        let is_read =
            |message: &Message| matches!(message.msg_type, MsgReadIndex | MsgReadIndexResp);
        let (reads, others): (Vec<_>, _) = messages.into_iter().partition(is_read);
        self.reads.outbox.extend(reads);
        for message in others {
            self.flush();
            let mut encoded = self.recording.next_sent();
            if encoded["type"]
                .as_str()
                .is_some_and(|kind| kind.starts_with("AppendEntries"))
            {
                encoded["readRound"] = read_round(&message.context).into();
            }
            step.send(self.reads.envelope_for(message), encoded)?;
        }
        Ok(())
    }

    fn apply(&mut self, committed: &[Entry]) {
        for entry in committed {
            if entry.get_entry_type() == EntryType::EntryConfChangeV2 {
                let change =
                    ConfChangeV2::parse_from_bytes(&entry.data).expect("entry should be a change");
                let conf_state = self.call(|node| node.apply_conf_change(&change));
                self.node.mut_store().conf_state = conf_state.expect("change should be valid");
            } else if !entry.data.is_empty() {
                self.node.mut_store().machine.execute(&entry.data);
            }
            self.node.mut_store().applied = entry.index;
        }
    }
}
