//! A recorded raft-rs node, and the loop that processes each `Ready`.

use crate::adapter_loop::{Outcome, Read, Step};
use crate::disk::Disk;
use crate::raft_rs_trace::Recorder;
use crate::recording::Recording;
use protobuf::Message as _;
use raft::eraftpb::{ConfChangeV2, Entry, EntryType, Message, MessageType};
use raft::{Config, RawNode, StateRole};
use serde_json::Value;

pub type Node = RawNode<Disk>;

pub struct Settings {
    pub config: Config,
    pub voters: Vec<u64>,
    pub joining: Vec<u64>,
}

pub struct Server {
    pub node: Node,
    pub recorder: Recorder,
    pub recording: Recording,
    pub read: Read,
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

/// Returns the read round in the context of a heartbeat or a read, or 0 if there is none.
fn read_round(context: &[u8]) -> u64 {
    context.try_into().map_or(0, u64::from_be_bytes)
}

impl Server {
    /// Calls `act` on the node through the recorder.
    pub fn call<R>(&mut self, act: impl FnOnce(&mut Node) -> R) -> R {
        self.recorder.act(&mut self.node, act)
    }

    /// Processes the node's work until there is none. `request` is the encoded message that caused
    /// the work, or null.
    pub fn process_ready(&mut self, request: &Value, step: &mut Step<Message>) -> Outcome {
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            self.send(ready.take_messages(), request, step)?;
            if self.node.mut_store().persist(&ready) {
                self.wrote(step)?;
            }
            self.send(ready.take_persisted_messages(), request, step)?;
            self.apply(&ready.take_committed_entries());
            let mut served = ready
                .read_states()
                .iter()
                .map(|read| read_round(&read.request_ctx));
            if served.any(|round| round == self.read.round) {
                self.read.index = 0;
            }
            let mut light = self.node.advance(ready);
            self.recorder.after_advance(&self.node, light.messages());
            if let Some(commit) = light.commit_index() {
                self.node.mut_store().hard_state.commit = commit;
                self.wrote(step)?;
            }
            self.send(light.take_messages(), request, step)?;
            self.apply(&light.take_committed_entries());
            self.call(Node::advance_apply);
        }
        if self.node.raft.state != StateRole::Leader {
            self.read = Read::default();
        }
        self.flush();
        Ok(())
    }

    fn flush(&mut self) {
        self.recorder.flush();
        self.recording.read_new_lines();
    }

    fn wrote(&mut self, step: &mut Step<Message>) -> Outcome {
        self.flush();
        step.wrote()
    }

    /// Sends messages in their recorded form, with the fields that the recorder cannot know.
    fn send(
        &mut self,
        messages: Vec<Message>,
        request: &Value,
        step: &mut Step<Message>,
    ) -> Outcome {
        for message in messages {
            self.flush();
            let mut encoded = self.recording.next_sent();
            if encoded["type"]
                .as_str()
                .is_some_and(|kind| kind.starts_with("AppendEntries"))
            {
                encoded["readRound"] = read_round(&message.context).into();
            }
            if message.get_msg_type() == MessageType::MsgHeartbeatResponse {
                encoded["matchIndex"] = request["prevLogIndex"].clone();
            }
            step.send(message, encoded)?;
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
