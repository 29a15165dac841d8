//! The adapter for raft-io. The library always uses pre-votes, so in a run without the PreVote
//! option, the adapter grants them itself.

#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;

use adapter_loop::{id, name, text, Sent, Server};
use raft_io::{Action, Event, LogEntry, Message, PreVoteReply, RaftConfig, RaftLog, RaftNode};
use serde_json::{json, Value};

/// The maximum election timeout. The minimum is one tick, so a single tick is enough for a follower
/// to lose contact with its leader.
const MAX_TIMEOUT_TICKS: u32 = 100_000;

struct Node {
    raft: RaftNode,
    config: RaftConfig,
    pre_vote_enabled: bool,
    changes_enabled: bool,
    is_initial_voter: bool,
    /// The term in which the server last requested pre-votes. The library reports a pre-candidate
    /// as a follower, so the adapter has to track that role.
    pre_vote_term: Option<u64>,
}

fn configuration(voters: &[u64], learners: &[u64]) -> Value {
    let names = |ids: &[u64]| ids.iter().copied().map(name).collect::<Value>();
    json!({"voters": names(voters), "newVoters": [], "learners": names(learners)})
}

impl Node {
    /// Converts entries to the trace format. In raft-io, a leader's no-op is a configuration entry
    /// that repeats the current membership.
    fn entries(&self, all: &[LogEntry]) -> Value {
        let encode = |entry: &LogEntry| match entry.members().zip(entry.learners()) {
            None => json!({"term": entry.term, "value": String::from_utf8_lossy(&entry.command)}),
            Some((voters, learners)) if self.changes_enabled => json!({"term": entry.term, "configuration": configuration(&voters, &learners)}),
            Some(_) => json!({"term": entry.term, "value": null}),
        };
        all.iter().map(encode).collect()
    }

    fn encode_message(&self, message: &Message, dest: u64) -> Value {
        let mut encoded = match message {
            Message::PreVote(m) => json!({"type": "PreVoteRequest", "lastLogIndex": m.last_log_index, "lastLogTerm": m.last_log_term}),
            Message::PreVoteReply(m) => json!({"type": "PreVoteResponse", "voteGranted": m.vote_granted}),
            Message::RequestVote(m) => json!({"type": "RequestVoteRequest", "lastLogIndex": m.last_log_index, "lastLogTerm": m.last_log_term}),
            Message::RequestVoteReply(m) => json!({"type": "RequestVoteResponse", "voteGranted": m.vote_granted}),
            Message::AppendEntries(m) => json!({
                "type": "AppendEntriesRequest", "prevLogIndex": m.prev_log_index, "prevLogTerm": m.prev_log_term,
                "entries": self.entries(&m.entries), "leaderCommit": m.leader_commit,
            }),
            Message::AppendEntriesReply(m) => json!({"type": "AppendEntriesResponse", "success": m.success, "matchIndex": m.match_index}),
            Message::InstallSnapshot(m) => json!({
                "type": "InstallSnapshotRequest", "lastIncludedIndex": m.snapshot.index, "lastIncludedTerm": m.snapshot.term,
                "offset": 0, "done": true,
            }),
            Message::InstallSnapshotReply(m) if m.last_index == 0 => json!({"type": "InstallSnapshotResponse", "done": false}),
            Message::InstallSnapshotReply(m) => json!({"type": "InstallSnapshotResponse", "done": true, "lastIncludedIndex": m.last_index}),
            other => unreachable!("unexpected message: {other:?}"),
        };
        (encoded["dest"], encoded["term"]) = (name(dest).into(), message.term().into());
        encoded
    }

    fn step(&mut self, event: Event) -> Result<Sent<Message>, String> {
        let actions = self.raft.step(event).map_err(|error| error.to_string())?;
        let sent = actions.iter().filter_map(|action| match action {
            Action::Send { to, message } => Some((message.clone(), self.encode_message(message, *to))),
            _ => None,
        });
        Ok(sent.collect())
    }

    fn time_out(&mut self) -> Result<Sent<Message>, String> {
        for _ in 0..MAX_TIMEOUT_TICKS {
            let requests = self.step(Event::Tick)?;
            if !requests.is_empty() || self.raft.is_leader() {
                self.pre_vote_term = Some(self.raft.term());
                return Ok(requests);
            }
        }
        Err("only a voter can start an election".into())
    }

    fn campaign(&mut self) -> Result<Sent<Message>, String> {
        let mut sent = vec![];
        for (_, request) in self.time_out()? {
            let grant = PreVoteReply { term: self.raft.term(), vote_granted: true, from: id(&request["dest"]) };
            sent.extend(self.step(Event::Message(Message::PreVoteReply(grant)))?);
        }
        Ok(sent)
    }
}

impl Server for Node {
    type Message = Message;
    const LIBRARY: [&'static str; 2] = ["raft-io", "1.0.0"];
    const FIXED_OPTIONS: &'static [&'static str] = &[];
    const SUPPORTED_OPTIONS: &'static [&'static str] = &["PreVote", "Compaction", "SingleServerChanges"];
    const AUTOMATIC_ACTIONS: &'static [&'static str] = &["BecomeCandidate", "RequestPreVote", "InstallSnapshot", "StepDown"];

    fn start(ids: &[u64], voters: &[u64], options: &[&str]) -> Vec<Node> {
        let (pre_vote_enabled, changes_enabled) = (options.contains(&"PreVote"), options.contains(&"SingleServerChanges"));
        let node = |id: &u64| {
            let config = RaftConfig::new(*id, voters.to_vec()).with_election_timeout(1, MAX_TIMEOUT_TICKS);
            let config = config.with_heartbeat_interval(1).with_max_batch(2);
            Node { raft: RaftNode::new(config.clone()), config, pre_vote_enabled, changes_enabled, is_initial_voter: voters.contains(id), pre_vote_term: None }
        };
        ids.iter().map(node).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Message>, String> {
        match action {
            "Timeout" => self.campaign(),
            "BecomePreCandidate" => self.time_out(),
            "AppendEntries" | "InstallSnapshot" | "LeaderContactLapsed" => self.step(Event::Tick),
            "ClientRequest" => self.step(Event::Propose(text(&args["v"]).into())),
            "TakeSnapshot" => self.step(Event::Snapshot { index: self.raft.last_applied(), data: vec![] }),
            "AddServer" => self.step(Event::AddServer(id(&args["j"]))),
            "AddLearner" => self.step(Event::AddLearner(id(&args["j"]))),
            "RemoveServer" | "RemoveLearner" if self.raft.learners().contains(&id(&args["j"])) != (action == "RemoveLearner") => {
                Err("the configuration has no such member".into())
            }
            "RemoveServer" | "RemoveLearner" => self.step(Event::RemoveServer(id(&args["j"]))),
            "Restart" => {
                self.raft = RaftNode::with_log(self.config.clone(), self.raft.log().clone());
                self.pre_vote_term = None;
                Ok(vec![])
            }
            _ => Err(format!("the adapter does not support {action}")),
        }
    }

    fn receive(&mut self, mut message: Message, entries: usize) -> Option<Sent<Message>> {
        if let Message::AppendEntries(m) = &mut message {
            m.entries.truncate(entries);
        }
        // Without PreVote, recent contact with a leader must not keep a server from voting. Tick
        // once to expire that contact.
        if !self.pre_vote_enabled && !self.raft.is_leader() {
            self.step(Event::Tick).expect("tick should succeed");
        }
        let mut sent = self.step(Event::Message(message.clone())).expect("in-memory log should be writable");
        match (message, &mut sent[..]) {
            (Message::RequestVote(_), []) => return None,
            (Message::PreVoteReply(m), []) if m.term > self.raft.term() => return None,
            // In the specification, a granted pre-vote carries the term from the request.
            (Message::PreVote(m), [(_, encoded)]) if encoded["voteGranted"] == true => encoded["term"] = m.term.into(),
            _ => {}
        }
        Some(sent)
    }

    fn state(&mut self) -> Value {
        let (raft, log) = (&self.raft, self.raft.log());
        let mut state = json!({
            "currentTerm": raft.term(), "votedFor": log.hard_state().voted_for.map(name),
            "log": self.entries(&log.entries(1, log.last_index())), "role": format!("{:?}", raft.role()),
            "snapshot": {"lastIncludedIndex": log.snapshot_index(), "lastIncludedTerm": log.term_at(log.snapshot_index())},
            "commitIndex": raft.commit_index(), "lastApplied": raft.last_applied(),
        });
        if self.pre_vote_term == Some(raft.term()) && raft.leader().is_none() {
            state["role"] = "PreCandidate".into();
        }
        // Report the configuration only for initial voters. A server that joins later wrongly
        // counts itself among the initial voters.
        if self.changes_enabled && self.is_initial_voter {
            state["configuration"] = configuration(raft.members(), raft.learners());
        }
        state
    }
}

fn main() {
    adapter_loop::serve::<Node>();
}
