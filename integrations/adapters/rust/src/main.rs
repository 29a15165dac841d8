//! Connects your Raft implementation to `raft-conformance fuzz`.
//!
//! Fill in each STUB, and then set `FILLED_IN`. Each method of `Server` must finish its work before
//! it returns, without real timers or a real network. Standard output is reserved for responses, so
//! log with `eprintln!`. docs/reference/adapter-protocol.md in raft-conformance defines the states
//! and messages.
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{backtrace::Backtrace, error::Error, io, mem, panic, process};

const FILLED_IN: bool = false;
/// The options that your Raft uses, such as "LeaderNoOp", "Compaction" or "SingleServerChanges".
const OPTIONS: &[&str] = &[];
/// The actions that a server takes on its own, in the same step as the input that enables them.
const DOES: &[&str] = &[
    "UpdateTerm",
    "BecomeLeader",
    "AdvanceCommitIndex",
    "ApplyEntry",
    "RequestVote",
    "AppendEntries",
    "RequestPreVote",
    "BecomeCandidate",
    "LeaderContactLapsed",
    "InstallSnapshot",
    "AppendNewConfiguration",
    "StepDown",
];
/// The requests that a server may reject, and the actions that it may postpone.
const MAY_DECLINE: &[&str] = &["AddLearner", "RemoveLearner"];

/// One of your servers, and the storage that survives its restarts.
struct Server {}

impl Server {
    /// Creates a follower with empty storage, and starts its election timer.
    /// `strings(&cluster["servers"])` lists the IDs of all servers, and `cluster["initialVoters"]`,
    /// if present, those of the first configuration. See `Host` below.
    fn new(_id: &str, _cluster: &Value, _host: Host) -> Self {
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

    /// Submits a command without waiting for it to commit. Returns false if it is rejected. If your
    /// Raft later tells the client the outcome, call one of the host's `report` methods.
    fn client_request(&mut self, _command: &str) -> bool {
        stub("client_request") // STUB
    }

    /// Delivers a message. Returns false if the server drops it without any effect.
    fn receive(&mut self, _message: &Value) -> bool {
        stub("receive") // STUB
    }

    /// Replaces the server with a new one that has only the old one's storage and host.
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

    /// Returns every command that the state machine has executed, in order. A snapshot must include
    /// this list, and an InstallSnapshotRequest can carry it in its "note".
    fn commands(&self) -> Vec<String> {
        stub("commands") // STUB
    }

    // The remaining stubs are called only with the options that they name. With Compaction, add
    // "snapshot" to the state. Its lastIncludedIndex and lastIncludedTerm start at 0. With
    // membership changes, add "configuration" to the state, and also to its snapshot and to each
    // InstallSnapshotRequest. A configuration entry executes no command. If your Raft uses a
    // configuration only once it is applied, also list ConfigurationAppliedLate.
    //
    // PreVote needs no further stub. During a pre-vote, report the role "PreCandidate", and the
    // pre-votes in "votesGranted". A PreVoteRequest has the next term, and so does a
    // PreVoteResponse that grants it. With PreVote or CheckQuorum, a follower may trust its leader
    // until its election timer fires. Only if a separate clock ends that trust, remove
    // LeaderContactLapsed from the list of actions above, and add a case below that advances this
    // clock.

    /// Takes a snapshot at lastApplied, and compacts the log (Compaction). Returns false if the
    /// server rejects the request.
    fn take_snapshot(&mut self) -> bool {
        stub("take_snapshot") // STUB
    }

    /// Proposes to add a voter (SingleServerChanges). Returns false if the server rejects the
    /// request.
    fn add_server(&mut self, _id: &str) -> bool {
        stub("add_server") // STUB
    }

    /// Proposes to remove a voter (SingleServerChanges). Returns false if the server rejects the
    /// request.
    fn remove_server(&mut self, _id: &str) -> bool {
        stub("remove_server") // STUB
    }

    /// Proposes a new set of voters (JointConsensus). Returns false if the server rejects the
    /// request.
    fn change_configuration(&mut self, _voters: Vec<&str>) -> bool {
        stub("change_configuration") // STUB
    }
}

// The rest of this file implements the protocol. Only further options need changes here.

/// A server's network, disk and clock. Your Raft must use it for every send, durable write and
/// timer.
#[derive(Clone, Default)]
pub struct Host(Arc<Mutex<Effects>>);

#[derive(Default)]
struct Effects {
    sent: Vec<Value>,
    results: HashMap<&'static str, Vec<Value>>,
    timers: BTreeSet<&'static str>,
    election_timer_reset: bool,
    /// The number of writes and sends until the server crashes, if it crashes in this step.
    left: Option<i64>,
    /// The server's last use of its host in this step, in words.
    last: Option<&'static str>,
}

impl Host {
    /// Reports a message instead of delivering it. For example: `json!({"type":
    /// "RequestVoteResponse", "source": "s1", "dest": "s2", "term": 1, "voteGranted": true})`
    pub fn send(&self, message: Value) {
        if self.take_effect("sent a message") {
            self.effects().sent.push(message);
        }
    }

    /// Reports that a client is told that its command is committed, or that the entry which this
    /// server appended for it never will be.
    pub fn report_result(&self, command: &str, succeeded: bool) {
        let outcome = if succeeded { "succeeded" } else { "failed" };
        self.report(outcome, json!(command));
    }

    /// Reports a success along with the client's value. A command must return the one that was
    /// executed before it, if there is one.
    pub fn report_value(&self, command: &str, value: Option<&str>) {
        self.report("succeeded", json!({"command": command, "value": value}));
    }

    /// Reports that a client is told that the outcome is unknown. If your servers answer every
    /// client, add "answers" to "can" in `start`.
    pub fn report_unknown(&self, command: &str) {
        self.report("unknown", json!(command));
    }

    fn report(&self, outcome: &'static str, result: Value) {
        let mut effects = self.effects();
        effects.last = Some("reported a result");
        if effects.left.unwrap_or(1) > 0 {
            effects.results.entry(outcome).or_default().push(result);
        }
    }

    /// Returns false if the server has crashed earlier in this step. Call it once before each
    /// atomic write, and skip the write if it returns false. The server still runs to the end of
    /// the step, so it must read its storage only when it restarts.
    pub fn may_write(&self) -> bool {
        self.take_effect("wrote to storage")
    }

    /// Starts or resets the "election" or "heartbeat" timer. A timer fires only once, so its
    /// handler must start it again.
    pub fn start_timer(&self, name: &'static str) {
        check_timer(name);
        let mut effects = self.effects();
        effects.last = Some("started a timer");
        effects.timers.insert(name);
        effects.election_timer_reset |= name == "election";
    }

    /// Cancels a timer, if it is pending.
    pub fn stop_timer(&self, name: &str) {
        check_timer(name);
        let mut effects = self.effects();
        if effects.timers.remove(name) {
            effects.last = Some("stopped a timer");
        }
    }

    fn take_effect(&self, effect: &'static str) -> bool {
        let mut effects = self.effects();
        effects.last = Some(effect);
        effects.left = effects.left.map(|left| left - 1);
        effects.left.unwrap_or(0) >= 0
    }

    fn effects(&self) -> MutexGuard<'_, Effects> {
        self.0.lock().expect("a panic ends the process")
    }
}

fn check_timer(name: &str) {
    if name != "election" && name != "heartbeat" {
        misuse(&format!(
            "{name} is not a timer. Use election or heartbeat."
        ));
    }
}

/// Each server and its host, by ID.
type Servers = HashMap<String, (Server, Host)>;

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
        let host = Host::default();
        let server = Server::new(id, cluster, host.clone());
        servers.insert(id.to_owned(), (server, host));
    }
    json!({"ready": true, "does": DOES, "options": OPTIONS, "mayDecline": MAY_DECLINE, "can": ["crash"]})
}

/// Gives an input other than Restart to a server. Returns false if it is not accepted.
fn give(server: &mut Server, host: &Host, event: &Value) -> bool {
    let args = &event["args"];
    match string(&event["action"]) {
        "Timeout" | "BecomePreCandidate" => {
            host.stop_timer("election");
            server.timeout();
            true
        }
        "AppendEntries" | "InstallSnapshot" => {
            host.stop_timer("heartbeat");
            server.heartbeat();
            true
        }
        "ClientRequest" => server.client_request(string(&args["v"])),
        "TakeSnapshot" => server.take_snapshot(),
        "AddServer" => server.add_server(string(&args["j"])),
        "RemoveServer" => server.remove_server(string(&args["j"])),
        "ChangeConfiguration" => server.change_configuration(strings(&args["newVoters"]).collect()),
        action if action.starts_with("Handle") => server.receive(&event["message"]),
        action if MAY_DECLINE.contains(&action) => false,
        action => stub(&format!("a case for {action}")),
    }
}

/// Compares the variables that contain no set, whose order could differ between calls.
fn has_changed(before: &Value, after: &Value) -> bool {
    let names = [
        "role",
        "currentTerm",
        "votedFor",
        "commitIndex",
        "lastApplied",
        "nextIndex",
        "matchIndex",
    ];
    names.iter().any(|name| before[name] != after[name])
}

/// Returns the response to an input that was not accepted. That response would hide any effect.
fn decline(host: &Host, event: &Value, has_changed: bool) -> Value {
    let (name, response) = match event.get("message") {
        Some(_) => ("receive", json!({"lost": "the server dropped the message"})),
        None => (
            string(&event["action"]),
            json!({"refused": "the server rejected the request"}),
        ),
    };
    let change = has_changed.then_some("changed its state");
    if let Some(effect) = host.effects().last.or(change) {
        misuse(&format!(
            "{name} returned false, but the server {effect}. \
             Return false only for an input that has no effect."
        ));
    }
    response
}

/// Runs one event, and returns the response.
fn step(servers: &mut Servers, event: &Value) -> Value {
    let (server, host) = servers.get_mut(string(&event["server"])).expect("a server");
    let (is_restart, crash) = (event["action"] == "Restart", event["crash"].as_i64());
    if !host.effects().sent.is_empty() {
        misuse("a server sent a message outside its step. Finish all work before returning.");
    }
    let before = server.state();
    host.effects().last = None;
    host.effects().election_timer_reset = false;
    host.effects().left = crash;
    if !is_restart && !give(server, host, event) {
        return decline(host, event, has_changed(&before, &server.state()));
    }
    if is_restart || crash.is_some() {
        host.effects().timers.clear();
        host.effects().left = None;
        server.restart();
    }
    let (state, commands) = (server.state(), server.commands());
    let sent = mem::take(&mut host.effects().sent);
    let results = mem::take(&mut host.effects().results);
    let effects = host.effects();
    let mut response = json!({
        "state": state,
        "sent": sent,
        "timers": effects.timers,
        "electionTimerReset": effects.election_timer_reset,
        "digest": format!("{commands:?}"),
        "executed": commands.last(),
    });
    if !results.is_empty() {
        response["results"] = json!(results);
    }
    response
}

/// Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft.
fn stub(name: &str) -> ! {
    eprintln!("fill in {name} in raft-adapter/src/main.rs");
    println!("STUB");
    process::exit(2)
}

/// Exits after telling `fuzz` that the adapter broke a rule of this file.
fn misuse(message: &str) -> ! {
    println!("MISUSE: {message}");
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
