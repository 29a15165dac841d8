//! Connects your Raft implementation to `raft-conformance fuzz`.
//!
//! Fill in each STUB, and then set `FILLED_IN`. Each method of `Server` must finish its work before
//! it returns, without real timers or a real network. Standard output is reserved for responses, so
//! log with `eprintln!`. docs/reference/adapter-protocol.md in raft-conformance defines the states
//! and messages.
use serde_json::{json, Value};
use std::sync::mpsc::{channel, Receiver, Sender};
use std::{backtrace::Backtrace, collections::HashMap, error::Error, io, panic, process};

const FILLED_IN: bool = false;
/// The options that your Raft uses, such as "LeaderNoOp" or "PreVote".
const OPTIONS: &[&str] = &[];
/// The actions that a server takes on its own, in the same step as the input that enables them.
const DOES: &[&str] = &[
    "UpdateTerm",
    "BecomeLeader",
    "AdvanceCommitIndex",
    "ApplyEntry",
    "RequestVote",
    "AppendEntries",
];

/// One of your servers, and the storage that survives its restarts.
struct Server {}

impl Server {
    /// Creates a follower with empty storage. `strings(&cluster["servers"])` yields the IDs of all
    /// servers. The server's transport must send each message to `outbox` instead of delivering it,
    /// as in `json!({"type": "RequestVoteResponse", "source": "s1", "dest": "s2", "term": 1,
    /// "voteGranted": true})`.
    fn new(_id: &str, _cluster: &Value, _outbox: Sender<Value>) -> Self {
        stub("new") // STUB
    }

    /// Fires the election timer.
    fn timeout(&mut self) {
        stub("timeout") // STUB
    }

    /// Fires the leader's heartbeat timer.
    fn heartbeat(&mut self) {
        stub("heartbeat") // STUB
    }

    /// Submits a command without waiting for it to commit. Returns false if it is rejected.
    fn client_request(&mut self, _command: &str) -> bool {
        stub("client_request") // STUB
    }

    /// Delivers a message. Returns false if the server drops it without any effect.
    fn receive(&mut self, _message: &Value) -> bool {
        stub("receive") // STUB
    }

    /// Replaces the server with a new one that has only the old one's storage.
    fn restart(&mut self) {
        stub("restart") // STUB
    }

    /// Returns the server's variables. Omit any that your Raft does not have. For example:
    /// `json!({"role": "Leader", "currentTerm": 1, "votedFor": "s1",
    /// "log": [{"term": 1, "value": "x"}], "commitIndex": 0, "lastApplied": 0,
    /// "votesGranted": ["s1", "s2"], "nextIndex": {"s2": 1}, "matchIndex": {"s2": 0}})`
    fn state(&self) -> Value {
        stub("state") // STUB
    }
}

// The rest of this file implements the protocol. Basic Raft needs no changes here.

/// Each server and the receiving end of its outbox, by ID.
type Servers = HashMap<String, (Server, Receiver<Value>)>;

fn string(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn strings(value: &Value) -> impl Iterator<Item = &str> {
    value.as_array().expect("an array").iter().map(string)
}

/// Replaces all servers with new ones, and returns the response to init or reset.
fn start(servers: &mut Servers, cluster: &Value) -> Value {
    if !FILLED_IN {
        return json!({"refused": "fill in each STUB in raft-adapter/src/main.rs, and then set FILLED_IN"});
    }
    if let Some(option) = strings(&cluster["options"]).find(|option| !OPTIONS.contains(option)) {
        return json!({"refused": format!("{option} is not implemented")});
    }
    servers.clear();
    for id in strings(&cluster["servers"]) {
        let (outbox, sent) = channel();
        servers.insert(id.to_owned(), (Server::new(id, cluster, outbox), sent));
    }
    json!({"ready": true, "does": DOES, "options": OPTIONS})
}

/// Gives one input to one server, and returns the response.
fn step(servers: &mut Servers, event: &Value) -> Value {
    let (server, sent) = servers.get_mut(string(&event["server"])).expect("a server");
    match string(&event["action"]) {
        "Timeout" | "BecomePreCandidate" => server.timeout(),
        "AppendEntries" => server.heartbeat(),
        "Restart" => server.restart(),
        "ClientRequest" => {
            if !server.client_request(string(&event["args"]["v"])) {
                return json!({"refused": "the server rejected the command"});
            }
        }
        action if action.starts_with("Handle") => {
            if !server.receive(&event["message"]) {
                return json!({"lost": "the server dropped the message"});
            }
        }
        action => stub(&format!("a case for {action}")),
    }
    json!({"state": server.state(), "sent": sent.try_iter().collect::<Value>()})
}

/// Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft.
fn stub(name: &str) -> ! {
    eprintln!("fill in {name} in raft-adapter/src/main.rs");
    println!("STUB");
    process::exit(2)
}

fn main() -> Result<(), Box<dyn Error>> {
    // A panic in any thread ends the process. The message comes last, because `fuzz` shows only the
    // end of standard error.
    panic::set_hook(Box::new(|info| {
        eprintln!("{}{info}", Backtrace::force_capture());
        process::exit(1)
    }));
    let (mut servers, mut cluster) = (Servers::new(), Value::Null);
    for line in io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        if let Some(init) = request.get("init") {
            cluster = init.clone();
        }
        let response = match request.get("event") {
            Some(event) => step(&mut servers, event),
            None => start(&mut servers, &cluster),
        };
        println!("{response}"); // Standard output is flushed after each line.
    }
    Ok(())
}
