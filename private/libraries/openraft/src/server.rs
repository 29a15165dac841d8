//! Runs one openraft node, and records a line for each input that it gets.
//!
//! Each node has its own single-threaded runtime with a paused clock. A step gives the node one
//! input and runs its tasks until they all wait. A crash drops the runtime, and so all of the tasks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};

use openraft::{Config, EmptyNode, Membership, ServerState};
use serde_json::{Value, json};
use tokio::runtime::{Builder, Runtime};

use crate::network::{Message, Network, Request, Response};
use crate::raft_trace::Recorder;
use crate::storage::Storage;
use crate::translate::{self, index, merge, name, term};
use crate::{Id, Raft, Vote};

/// Numbers the lines of all servers in the order of their steps.
static STEPS: AtomicU64 = AtomicU64::new(0);

pub struct Server {
    id: Id,
    config: Arc<Config>,
    pub storage: Storage,
    process: Option<(Raft, Runtime)>,
    outbox: (Sender<Message>, Receiver<Message>),
    served_reads: (Sender<String>, Receiver<String>),
    recorder: Recorder,
    /// The last vote that the node stored for a candidate, which may be the node itself.
    ballot: Vote,
    logged_state: Value,
    /// The term of each entry that the trace shows in the log.
    logged_terms: BTreeMap<u64, u64>,
}

/// Runs the tasks of a runtime until they all wait, without advancing its clock.
fn settle(runtime: &Runtime) {
    runtime.block_on(tokio::task::yield_now());
}

impl Server {
    pub fn new(id: Id, config: Config, recorder: Recorder) -> Server {
        let mut server = Server {
            id,
            config: Arc::new(config.validate().expect("a valid configuration")),
            storage: Storage::default(),
            process: None,
            outbox: channel(),
            served_reads: channel(),
            recorder,
            ballot: Vote::default(),
            logged_state: Value::Null,
            logged_terms: BTreeMap::new(),
        };
        server.start();
        server.logged_state = server.observe();
        server
    }

    fn start(&mut self) {
        // With this event interval, one `yield_now` lasts until no task is ready.
        let mut builder = Builder::new_current_thread();
        builder
            .enable_time()
            .start_paused(true)
            .event_interval(u32::MAX);
        let runtime = builder.build().expect("a runtime");
        let network = Network {
            source: self.id,
            outbox: self.outbox.0.clone(),
        };
        let (log, machine) = (self.storage.clone(), self.storage.clone());
        let raft = Raft::new(self.id, self.config.clone(), network, log, machine);
        let raft = runtime.block_on(raft).expect("the node starts");
        settle(&runtime);
        self.process = Some((raft, runtime));
    }

    pub fn is_running(&self) -> bool {
        self.process.is_some()
    }

    /// Returns the node's membership if it considers itself the leader.
    pub fn membership_as_leader(&self) -> Option<Membership<Id, EmptyNode>> {
        let metrics = self.process.as_ref()?.0.metrics().borrow().clone();
        metrics
            .state
            .is_leader()
            .then(|| metrics.membership_config.membership().clone())
    }

    /// Stops the node, and discards the output of its current step.
    pub fn crash(&mut self) {
        self.process = None;
        self.outbox.1.try_iter().for_each(drop);
        self.served_reads.1.try_iter().for_each(drop);
    }

    pub fn restart(&mut self) -> Vec<Message> {
        self.storage.recover();
        self.start();
        self.logged_terms.clear();
        self.finish_step(json!({"action": "Restart"}))
    }

    /// Records the restart of a node whose log has a gap, from its disk alone, because the node may
    /// be unable to start. The line shows the purged entries as a snapshot past `lastApplied`.
    pub fn record_damage(&mut self) {
        let disk = self.storage.lock();
        let applied = index(disk.snapshot.applied);
        let last = disk.purged;
        let vote = disk.vote.unwrap_or_default();
        drop(disk);
        self.record(json!({
            "action": "Restart",
            "state": {
                "currentTerm": vote.leader_id.term,
                "votedFor": self.voted_for(vote),
                "role": "Follower",
                "commitIndex": applied,
                "lastApplied": applied,
                "lastLogIndex": index(last),
                "lastLogTerm": term(last),
                "snapshot": {"lastIncludedIndex": index(last), "lastIncludedTerm": term(last)},
            },
            "sent": [],
        }));
    }

    /// Runs `input` as a task of the node, and returns the messages that the node sends. The step's
    /// line has the given fields.
    pub fn step<F>(&mut self, line: Value, input: impl FnOnce(Raft) -> F) -> Vec<Message>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        let Some((raft, runtime)) = &self.process else {
            return vec![];
        };
        runtime.spawn(input(raft.clone()));
        settle(runtime);
        self.finish_step(line)
    }

    pub fn advance_clock(&mut self, duration: std::time::Duration) -> Vec<Message> {
        let Some((_, runtime)) = &self.process else {
            return vec![];
        };
        runtime.block_on(tokio::time::advance(duration));
        settle(runtime);
        self.finish_step(json!({}))
    }

    pub fn read(&mut self, id: String) -> Vec<Message> {
        let served = self.served_reads.0.clone();
        self.step(json!({"reads": {"begun": [id]}}), |raft| async move {
            if raft.ensure_linearizable().await.is_ok() {
                served.send(id).expect("the server outlives its tasks");
            }
        })
    }

    pub fn receive(&mut self, mut message: Message) -> Vec<Message> {
        let line = if translate::is_ignored(&message) {
            json!({})
        } else {
            let logged = translate::message(&message);
            let action = format!("Handle{}", logged["type"].as_str().unwrap());
            json!({"action": action, "message": logged})
        };
        if let Some(response) = message.response.take() {
            // If the call has timed out, the node never sees the response.
            let Some(caller) = message.caller.filter(|it| !it.is_closed()) else {
                return vec![];
            };
            return self.step(line, |_| async move { caller.send(response).is_ok() });
        }
        let outbox = self.outbox.0.clone();
        self.step(line, |raft| async move {
            let response = match message.request.clone() {
                Request::Vote(it) => Response::Vote(raft.vote(it).await.ok()?),
                Request::Append(it) => Response::Append(raft.append_entries(it).await.ok()?),
                Request::Chunk(it) => Response::Chunk(raft.install_snapshot(it).await),
            };
            outbox.send(message.reply(response)).ok()
        })
    }

    /// Records the step unless it had no effect or the disk failed in it. Returns its messages.
    fn finish_step(&mut self, mut line: Value) -> Vec<Message> {
        let sent: Vec<Message> = self.outbox.1.try_iter().collect();
        self.update_ballot(&sent);
        if self.storage.lock().has_failed {
            self.crash();
            return vec![];
        }
        // Any effect of an ignored request would appear on a line without an input, and fail.
        if sent.iter().any(translate::is_ignored) {
            line = json!({});
        }
        let served: Vec<String> = self.served_reads.1.try_iter().collect();
        if !served.is_empty() {
            line["reads"]["served"] = json!(served);
        }
        let state = self.observe();
        let logged_sent = translate::sent(&sent);
        let has_effect =
            logged_sent != json!([]) || state != self.logged_state || line.get("reads").is_some();
        let is_restart = line["action"] == "Restart";
        // A response without effect counts as lost, because openraft discards the responses to its
        // earlier elections and replication streams. A vote or a snapshot can take effect later.
        let may_count = line["message"]["voteGranted"] == true || line["message"]["done"] == true;
        if !has_effect && !is_restart && !may_count && !may_confirm_read(&line["message"], &state) {
            return sent;
        }
        let has_input = is_restart || line.get("message").is_some();
        if !has_input && state["currentTerm"] != self.logged_state["currentTerm"] {
            line["action"] = json!("Timeout");
        }
        // The new entry gets a line of its own, so that accepting it cannot excuse the rest of the step.
        if line["action"] == "AppendNewConfiguration" {
            line["state"] = self.log_changes();
            for name in ["configuration", "lastLogIndex", "lastLogTerm"] {
                line["state"][name] = state[name].clone();
            }
            for name in [
                "currentTerm",
                "votedFor",
                "role",
                "commitIndex",
                "lastApplied",
            ] {
                line["state"][name] = self.logged_state[name].clone();
            }
            line["sent"] = json!([]);
            self.record(std::mem::replace(&mut line, json!({})));
        }
        line["state"] = merge(state.clone(), self.log_changes());
        // openraft can queue a snapshot's response after a heartbeat, so matchIndex lags the messages.
        line["state"].as_object_mut().unwrap().remove("matchIndex");
        line["sent"] = logged_sent;
        line["digest"] = json!(format!("{:016x}", self.storage.lock().machine.digest));
        self.logged_state = state;
        self.record(line);
        sent
    }

    fn record(&mut self, mut line: Value) {
        line["note"] = json!(STEPS.fetch_add(1, Ordering::Relaxed));
        self.recorder.record(line);
        self.recorder.flush();
    }

    /// openraft's `Vote` also names a leader that the node follows, or a candidate that it has only
    /// heard of in a response. Neither is a vote in Raft's sense.
    fn update_ballot(&mut self, sent: &[Message]) {
        let vote = self.storage.lock().vote.unwrap_or_default();
        let is_grant =
            |it: &Message| matches!(&it.response, Some(Response::Vote(it)) if it.vote_granted);
        let is_own = vote.leader_id.voted_for == Some(self.id);
        if is_own || sent.iter().any(is_grant) {
            self.ballot = vote;
        }
    }

    fn voted_for(&self, vote: Vote) -> Option<String> {
        let follows = vote.committed && vote.leader_id.term == self.ballot.leader_id.term;
        let has_voted = follows || vote.leader_id == self.ballot.leader_id;
        self.ballot
            .leader_id
            .voted_for
            .filter(|_| has_voted)
            .map(name)
    }

    /// Returns the node's state, apart from its entries.
    fn observe(&self) -> Value {
        let (raft, runtime) = self.process.as_ref().expect("a running node");
        let core = raft.with_raft_state(|state| (*state.vote_ref(), state.committed));
        let (vote, committed) = runtime.block_on(core).expect("the node has no fatal error");
        let metrics = raft.metrics().borrow().clone();
        let disk = self.storage.lock();
        let last = raft.data_metrics().borrow().last_log;
        let mut state = json!({
            "currentTerm": vote.leader_id.term,
            "votedFor": self.voted_for(vote),
            "role": match metrics.state {
                ServerState::Leader => "Leader",
                ServerState::Candidate => "Candidate",
                _ => "Follower",
            },
            "commitIndex": index(committed),
            "lastApplied": index(disk.machine.applied),
            "lastLogIndex": index(last),
            "lastLogTerm": term(last),
            "snapshot": translate::snapshot(disk.snapshot.applied, &disk.snapshot.membership),
        });
        if last.is_some() {
            state["configuration"] =
                translate::configuration(metrics.membership_config.membership());
        }
        for (peer, matched) in metrics.replication.unwrap_or_default() {
            if peer != self.id {
                state["matchIndex"][name(peer)] = json!(index(matched));
            }
        }
        state
    }

    /// Returns a `logTail` field for the stored entries that changed since the last line, if any did.
    fn log_changes(&mut self) -> Value {
        let disk = self.storage.lock();
        let first = index(disk.snapshot.applied) + 1;
        let terms: BTreeMap<u64, u64> = disk
            .log
            .range(first..)
            .map(|(index, it)| (*index, it.log_id.leader_id.term))
            .collect();
        let logged = std::mem::replace(&mut self.logged_terms, terms);
        let indexes = logged.keys().chain(self.logged_terms.keys());
        let changed = indexes.filter(|i| **i >= first && logged.get(i) != self.logged_terms.get(i));
        let Some(from) = changed.min() else {
            return json!({});
        };
        let entries = Vec::from_iter(disk.log.range(from..).map(|(_, it)| translate::entry(it)));
        json!({"logTail": {"from": from, "entries": entries}})
    }
}

/// Returns true if a message can confirm a read, which leaves no trace in the leader's state. A read's
/// heartbeat starts at matchIndex, so its response acknowledges no new entry.
fn may_confirm_read(message: &Value, state: &Value) -> bool {
    let source = message["source"].as_str().unwrap_or_default();
    let matched = state["matchIndex"][source].as_u64().unwrap_or(0);
    message["success"] == true
        && message["term"] == state["currentTerm"]
        && message["matchIndex"].as_u64() <= Some(matched)
}
