//! The adapter of raft-rs. It answers with what the recorder has written meanwhile.

use crate::adapter_loop::{self, name, text, Sent};
use crate::server::Server;
use raft::eraftpb::{Message, MessageType};
use serde_json::{json, Value};
use std::fs::{remove_file, File};
use std::io::{BufRead, BufReader};
use std::path::PathBuf;

pub struct Asked {
    server: Server,
    trace: BufReader<File>,
    state: Value,
    /// Answers to heartbeats only make a leader send, so it gets them when it is asked to send.
    withheld: Vec<Message>,
}

impl Asked {
    /// Joins the lines of a step. None if there are none.
    fn told(&mut self, messages: Vec<Message>) -> Option<Sent<Message>> {
        let mut sent: Option<Vec<Value>> = None;
        for line in (&mut self.trace).lines() {
            let mut line: Value = serde_json::from_str(&line.expect("a line")).expect("JSON");
            if let (Some(tail), None) = (self.state.get("logTail"), line["state"].get("logTail")) {
                line["state"]["logTail"] = tail.clone();
            }
            self.state = line["state"].take();
            sent.get_or_insert_default().append(line["sent"].as_array_mut().expect("a list"));
        }
        sent.map(|said| messages.into_iter().zip(said).collect())
    }
}

impl adapter_loop::Server for Asked {
    type Message = Message;
    const LIBRARY: [&'static str; 2] = ["raft-rs", "0.7.0"];
    const HAS: &'static [&'static str] = &["LeaderNoOp", "ConfigurationAppliedLate"];
    const OFFERS: &'static [&'static str] = &["PreVote"];
    const DOES: &'static [&'static str] = &["BecomeCandidate", "RequestPreVote", "LeaderContactLapsed"];

    fn start(ids: &[u64], voters: &[u64], options: &[&str]) -> Vec<Asked> {
        let folder = PathBuf::from(std::env::var_os("RAFT_TRACE").expect("RAFT_TRACE"));
        let asked = |id: &u64| {
            let file = folder.join(name(*id) + ".ndjson");
            // There is none before the first run.
            let _ = remove_file(&file);
            let server = Server::new(*id, voters, &[], options.contains(&"PreVote"), false);
            let mut trace = BufReader::new(File::open(file).expect("a trace"));
            trace.skip_until(b'\n').expect("a header");
            Asked { server, trace, state: json!({}), withheld: vec![] }
        };
        ids.iter().map(asked).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Message>, String> {
        let server = &mut self.server;
        let sent = match action {
            "Timeout" | "BecomePreCandidate" => server.act(|node| node.campaign()),
            "ClientRequest" => server.act(|node| node.propose(vec![], text(&args["v"]).into())),
            "AppendEntries" => {
                let mut sent = server.act(|node| node.tick());
                sent.extend(self.withheld.drain(..).flat_map(|answer| server.receive(answer)));
                sent
            }
            "Restart" => {
                server.restart();
                vec![]
            }
            _ => return Err(format!("the adapter has no {action}")),
        };
        Ok(self.told(sent).unwrap_or_default())
    }

    fn receive(&mut self, mut message: Message, entries: usize) -> Option<Sent<Message>> {
        message.entries.truncate(entries);
        if message.get_msg_type() == MessageType::MsgHeartbeatResponse {
            self.withheld.push(message);
            return None;
        }
        let sent = self.server.receive(message);
        self.told(sent)
    }

    fn state(&mut self) -> Value {
        self.state.clone()
    }
}
