//! What the adapters in Rust have in common: the loop of docs/Adapters.md. The servers are s1, s2 and so on.

use serde_json::{json, Value};

const DOES: &[&str] = &["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"];

/// Messages, each with what it says in the paper's words.
pub type Sent<M> = Vec<(M, Value)>;

pub trait Server: Sized {
    type Message: Clone;
    /// Name and version.
    const LIBRARY: [&'static str; 2];
    /// The options that it always has, and those that it has if asked.
    const HAS: &'static [&'static str];
    const OFFERS: &'static [&'static str];
    /// What is not to be asked for, beside what all do by themselves.
    const DOES: &'static [&'static str];

    fn start(ids: &[u64], voters: &[u64], options: &[&str]) -> Vec<Self>;
    /// An input that is no message. The error says why it is refused.
    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Self::Message>, String>;
    /// None if the server ignores it. Of a request only so many entries arrive.
    fn receive(&mut self, message: Self::Message, entries: usize) -> Option<Sent<Self::Message>>;
    fn state(&mut self) -> Value;
}

pub fn name(id: u64) -> String {
    format!("s{id}")
}

pub fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}

pub fn id(name: &Value) -> u64 {
    text(name)[1..].parse().expect("a server such as s1")
}

fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().expect("a list").iter()
}

struct Cluster<S: Server> {
    servers: Vec<S>,
    /// All that was sent; the note of a message is its place here.
    sent: Vec<S::Message>,
}

impl<S: Server> Cluster<S> {
    fn start(&mut self, init: &Value) -> Value {
        let options: Vec<&str> = each(&init["options"]).map(text).filter(|option| !S::HAS.contains(option)).collect();
        if let Some(option) = options.iter().find(|option| !S::OFFERS.contains(option)) {
            return json!({"refused": format!("the adapter has no {option}")});
        }
        let ids = |field| each(init.get(field).unwrap_or(&init["servers"])).map(id).collect::<Vec<_>>();
        *self = Cluster { servers: S::start(&ids("servers"), &ids("initialVoters"), &options), sent: vec![] };
        let ([name, version], options, does) = (S::LIBRARY, [S::HAS, &options].concat(), [DOES, S::DOES].concat());
        json!({"ready": true, "implementation": {"name": name, "version": version}, "options": options, "does": does, "can": ["shorten"]})
    }

    fn take(&mut self, event: &Value) -> Result<Value, Value> {
        let server = &mut self.servers[id(&event["server"]) as usize - 1];
        let entries = event["message"]["entries"].as_array().map_or(0, Vec::len);
        let outbox = match event["message"]["note"].as_u64() {
            Some(at) => server.receive(self.sent[at as usize].clone(), entries).ok_or(json!({"lost": "the server ignores it"}))?,
            None => server.act(text(&event["action"]), &event["args"]).map_err(|why| json!({"refused": why}))?,
        };
        let mut sent = vec![];
        for (message, mut said) in outbox {
            said["note"] = self.sent.len().into();
            self.sent.push(message);
            sent.push(said);
        }
        Ok(json!({"state": server.state(), "sent": sent}))
    }
}

/// Answers until the input ends.
pub fn serve<S: Server>() {
    let (mut init, mut cluster) = (Value::Null, Cluster::<S> { servers: vec![], sent: vec![] });
    for line in std::io::stdin().lines() {
        let asked: Value = serde_json::from_str(&line.expect("a line")).expect("JSON");
        init = asked.get("init").cloned().unwrap_or(init);
        let answer = match asked.get("event") {
            Some(event) => cluster.take(event).unwrap_or_else(|other| other),
            None => cluster.start(&init),
        };
        println!("{answer}");
    }
}
