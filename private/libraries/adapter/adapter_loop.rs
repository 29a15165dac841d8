//! The request loop shared by the Rust adapters. See docs/reference/adapter-protocol.md.
//!
//! Servers must be named s1, s2, and so on.

use serde_json::{Value, json};
use std::hash::{DefaultHasher, Hash, Hasher};

const AUTOMATIC_ACTIONS: &[&str] = &[
    "UpdateTerm",
    "BecomeCandidate",
    "BecomeLeader",
    "AdvanceCommitIndex",
    "ApplyEntry",
    "ServeRead",
    "RequestPreVote",
    "RequestVote",
    "AppendEntries",
    "InstallSnapshot",
    "TimeoutNow",
];

/// One server of the library under test.
pub trait Server: Sized {
    type Message: Clone;
    /// The library's name and version.
    const LIBRARY: [&'static str; 2];
    /// The options that the library always uses.
    const FIXED_OPTIONS: &'static [&'static str];
    /// The options that a run can enable.
    const SUPPORTED_OPTIONS: &'static [&'static str];
    /// The actions that the library takes on its own, besides those that all libraries take.
    const AUTOMATIC_ACTIONS: &'static [&'static str];
    /// The actions that the library may refuse or postpone, although they are enabled.
    const MAY_DECLINE: &'static [&'static str] = &[];

    fn start(id: u64, ids: &[u64], voters: &[u64], options: &[&str]) -> Self;
    /// Handles an input other than a message or a restart.
    fn act(&mut self, action: &str, args: &Value, step: &mut Step<Self::Message>) -> Outcome;
    /// Handles a message. `encoded` is its form in the trace, which may have fewer entries. It is
    /// null for a message from `forward`.
    fn receive(
        &mut self,
        message: Self::Message,
        encoded: &Value,
        step: &mut Step<Self::Message>,
    ) -> Outcome;
    /// Discards the volatile state and starts again from storage.
    fn restart(&mut self);
    /// Returns the state in the trace format, and the state machine.
    fn observe(&mut self) -> (Value, &Machine);
    /// Proposes a command if the server follows `leader`, and returns the message that forwards it.
    fn forward(&mut self, _command: &str, _leader: u64) -> Option<Self::Message> {
        None
    }
    /// Returns the reads that began or were served in the last step, if there are any.
    fn take_reads(&mut self) -> Option<Value> {
        None
    }
}

/// The reason why a step ended early.
#[derive(Debug)]
pub enum Stop {
    /// The step reached its crash point.
    Crashed,
    /// The server ignored the message.
    Lost,
    /// The server rejected the input, for the given reason.
    Refused(String),
}

pub type Outcome = Result<(), Stop>;

/// Collects the messages of one step, and stops the step at its crash point.
pub struct Step<M> {
    sent: Vec<(M, Value)>,
    effects: u64,
    crash_point: Option<u64>,
}

impl<M> Step<M> {
    /// Begins a step that crashes after `crash_point` writes and sends, if that is given.
    pub fn new(crash_point: Option<u64>) -> Self {
        Step {
            sent: vec![],
            effects: 0,
            crash_point,
        }
    }

    /// Counts a write that has just become durable.
    pub fn wrote(&mut self) -> Outcome {
        self.count_effect()
    }

    /// Sends a message. `encoded` is its form in the trace.
    pub fn send(&mut self, message: M, encoded: Value) -> Outcome {
        self.sent.push((message, encoded));
        self.count_effect()
    }

    fn count_effect(&mut self) -> Outcome {
        self.effects += 1;
        if self.crash_point == Some(self.effects) {
            Err(Stop::Crashed)
        } else {
            Ok(())
        }
    }
}

/// A state machine that remembers every command.
#[derive(Clone, Default, Hash)]
pub struct Machine(Vec<String>);

impl Machine {
    pub fn execute(&mut self, command: &[u8]) {
        self.0.push(String::from_utf8_lossy(command).into());
    }

    pub fn save(&self) -> Vec<u8> {
        json!(self.0).to_string().into()
    }

    pub fn load(snapshot: &[u8]) -> Machine {
        Machine(serde_json::from_slice(snapshot).expect("snapshot should be a list of commands"))
    }

    fn digest(&self) -> String {
        let mut hasher = DefaultHasher::new();
        self.hash(&mut hasher);
        format!("{:x}", hasher.finish())
    }
}

/// A leader's latest read. The specification numbers the reads of each term from 1.
#[derive(Default)]
pub struct Read {
    pub round: u64,
    /// The read index, or 0 if the read has been served.
    pub index: u64,
}

pub fn name(id: u64) -> String {
    format!("s{id}")
}

pub fn text(value: &Value) -> &str {
    value.as_str().expect("value should be a string")
}

pub fn id(name: &Value) -> u64 {
    text(name)[1..]
        .parse()
        .expect("server ID should look like s1")
}

pub fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

pub fn ids(names: &Value) -> Vec<u64> {
    items(names).iter().map(id).collect()
}

struct Cluster<S: Server> {
    servers: Vec<S>,
    /// Every message sent so far. A message's `note` field is its index in this list.
    sent: Vec<S::Message>,
}

impl<S: Server> Cluster<S> {
    fn start(&mut self, init: &Value) -> Value {
        let requested = items(&init["options"]).iter().map(text);
        let options: Vec<&str> = requested
            .filter(|option| !S::FIXED_OPTIONS.contains(option))
            .collect();
        if let Some(option) = options
            .iter()
            .find(|option| !S::SUPPORTED_OPTIONS.contains(option))
        {
            return json!({"refused": format!("the adapter does not support {option}")});
        }
        let all = ids(&init["servers"]);
        let voters = init.get("initialVoters").map_or(all.clone(), ids);
        self.servers = all
            .iter()
            .map(|id| S::start(*id, &all, &voters, &options))
            .collect();
        self.sent.clear();
        let options = [S::FIXED_OPTIONS, &options].concat();
        let does = [AUTOMATIC_ACTIONS, S::AUTOMATIC_ACTIONS].concat();
        json!({
            "ready": true, "implementation": {"name": S::LIBRARY[0], "version": S::LIBRARY[1]},
            "options": options, "does": does, "mayDecline": S::MAY_DECLINE,
            "can": ["crash", "meanwhile", "shorten"],
        })
    }

    fn handle_event(&mut self, event: &Value) -> Value {
        let (action, target) = (text(&event["action"]), id(&event["server"]));
        // A client contacts an arbitrary server. A follower forwards the command.
        let contact = self.sent.len() % self.servers.len();
        let proposal = (action == "ClientRequest")
            .then(|| self.servers[contact].forward(text(&event["args"]["v"]), target))
            .flatten();
        let server = &mut self.servers[target as usize - 1];
        let mut step = Step::new(event["crash"].as_u64());
        let deliver = |server: &mut S, encoded: &Value, step: &mut Step<S::Message>| {
            let at = encoded["note"]
                .as_u64()
                .expect("message should have a note");
            server.receive(self.sent[at as usize].clone(), encoded, step)
        };
        let outcome = match (event.get("message"), proposal) {
            (Some(message), _) => deliver(server, message, &mut step),
            (_, Some(proposal)) => server.receive(proposal, &Value::Null, &mut step),
            _ if action == "Restart" => Err(Stop::Crashed),
            _ => server.act(action, &event["args"], &mut step),
        };
        match outcome {
            Err(Stop::Lost) => return json!({"lost": "the server ignored the message"}),
            Err(Stop::Refused(reason)) => return json!({"refused": reason}),
            Ok(()) if step.crash_point.is_none() => {}
            Ok(()) | Err(Stop::Crashed) => server.restart(),
        }
        if let Some(message) = event.get("meanwhile") {
            // The first input took effect, so this is a step even if the server ignores the message.
            let _ = deliver(server, message, &mut step);
        }
        let mut sent = vec![];
        for (message, mut encoded) in step.sent {
            encoded["note"] = self.sent.len().into();
            self.sent.push(message);
            sent.push(encoded);
        }
        let (state, machine) = server.observe();
        let mut response = json!({"state": state, "sent": sent, "digest": machine.digest(), "executed": machine.0.last()});
        if let Some(reads) = server.take_reads() {
            response["reads"] = reads;
        }
        response
    }
}

/// Responds to adapter requests from standard input until end of file.
pub fn serve<S: Server>() {
    let mut init = Value::Null;
    let mut cluster = Cluster::<S> {
        servers: vec![],
        sent: vec![],
    };
    for line in std::io::stdin().lines() {
        let line = line.expect("stdin should be readable");
        let request: Value = serde_json::from_str(&line).expect("request should be JSON");
        init = request.get("init").cloned().unwrap_or(init);
        let response = match request.get("event") {
            Some(event) => cluster.handle_event(event),
            None => cluster.start(&init),
        };
        println!("{response}");
    }
}
