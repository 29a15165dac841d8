//! The adapter for raft-rs. It builds each response from the lines that the recorder wrote during
//! the event.

use crate::adapter_loop::{self, name, text, Sent};
use crate::server::Server;
use raft::eraftpb::{Message, MessageType};
use serde_json::{json, Value};
use std::fs::{remove_file, File};
use std::io::{BufRead, BufReader};
use std::path::PathBuf;

pub struct AdaptedServer {
    server: Server,
    trace: BufReader<File>,
    state: Value,
    /// The heartbeat responses that this leader has received but not yet handled. Their only effect
    /// is to make it send entries, so they wait until the driver next requests AppendEntries.
    withheld: Vec<Message>,
    /// The senders and types of the denials since the last election timeout. The library counts only
    /// a voter's first response, so the adapter reports a later grant as lost.
    denials: Vec<(u64, MessageType)>,
}

impl AdaptedServer {
    /// Reads the new trace lines, updates the state, and pairs each of `messages` with its recorded
    /// form. Returns `None` if there are no new lines.
    fn read_step(&mut self, messages: Vec<Message>) -> Option<Sent<Message>> {
        let mut sent: Option<Vec<Value>> = None;
        for line in (&mut self.trace).lines() {
            let mut line: Value = serde_json::from_str(&line.expect("trace should be readable")).expect("trace line should be JSON");
            if let (Some(tail), None) = (self.state.get("logTail"), line["state"].get("logTail")) {
                line["state"]["logTail"] = tail.clone();
            }
            self.state = line["state"].take();
            sent.get_or_insert_default().append(line["sent"].as_array_mut().expect("line should have a sent array"));
        }
        sent.map(|encoded| messages.into_iter().zip(encoded).collect())
    }
}

impl adapter_loop::Server for AdaptedServer {
    type Message = Message;
    const LIBRARY: [&'static str; 2] = ["raft-rs", "0.7.0"];
    const FIXED_OPTIONS: &'static [&'static str] = &["LeaderNoOp", "ConfigurationAppliedLate"];
    const SUPPORTED_OPTIONS: &'static [&'static str] = &["PreVote"];
    const AUTOMATIC_ACTIONS: &'static [&'static str] = &["BecomeCandidate", "RequestPreVote", "LeaderContactLapsed"];

    fn start(ids: &[u64], voters: &[u64], options: &[&str]) -> Vec<AdaptedServer> {
        let dir = PathBuf::from(std::env::var_os("RAFT_TRACE").expect("RAFT_TRACE should be set"));
        let start_server = |id: &u64| {
            let file = dir.join(name(*id) + ".ndjson");
            // The file does not exist before the first run, so ignore errors.
            let _ = remove_file(&file);
            let server = Server::new(*id, voters, &[], options.contains(&"PreVote"), false);
            let mut trace = BufReader::new(File::open(file).expect("trace file should exist"));
            trace.skip_until(b'\n').expect("trace should have a header");
            AdaptedServer { server, trace, state: json!({}), withheld: vec![], denials: vec![] }
        };
        ids.iter().map(start_server).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Message>, String> {
        let server = &mut self.server;
        let sent = match action {
            "Timeout" | "BecomePreCandidate" => {
                self.denials.clear();
                server.act(|node| node.campaign())
            }
            "ClientRequest" => server.act(|node| node.propose(vec![], text(&args["v"]).into())),
            "AppendEntries" => {
                let mut sent = server.act(|node| node.tick());
                sent.extend(self.withheld.drain(..).flat_map(|response| server.receive(response)));
                sent
            }
            "Restart" => {
                server.restart();
                vec![]
            }
            _ => return Err(format!("the adapter does not support {action}")),
        };
        Ok(self.read_step(sent).unwrap_or_default())
    }

    fn receive(&mut self, mut message: Message, entries: usize) -> Option<Sent<Message>> {
        message.entries.truncate(entries);
        if message.get_msg_type() == MessageType::MsgHeartbeatResponse {
            self.withheld.push(message);
            return None;
        }
        if let kind @ (MessageType::MsgRequestVoteResponse | MessageType::MsgRequestPreVoteResponse) = message.get_msg_type() {
            if message.reject && message.term == self.server.node.raft.term {
                self.denials.push((message.from, kind));
            } else if !message.reject && self.denials.contains(&(message.from, kind)) {
                return None;
            }
        }
        let sent = self.server.receive(message);
        self.read_step(sent)
    }

    fn state(&mut self) -> Value {
        // The recorder writes no line for a step that only applies entries, so its value can lag.
        self.state["lastApplied"] = self.server.node.raft.raft_log.applied().into();
        self.state.clone()
    }
}
