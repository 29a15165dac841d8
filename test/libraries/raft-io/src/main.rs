//! The adapter of raft-io. The library always asks for pre-votes; in a run without that option the adapter grants them.

#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;

use adapter_loop::{id, name, text, Sent, Server};
use raft_io::{Action, Event, LogEntry, Message, PreVoteReply, RaftConfig, RaftLog, RaftNode};
use serde_json::{json, Value};

/// Contact with the leader lapses in one tick, and an election takes up to so many.
const LONGEST_TIMEOUT: u32 = 100_000;

struct Node {
    raft: RaftNode,
    config: RaftConfig,
    pre_votes: bool,
    changes: bool,
    is_founder: bool,
    /// The term in which it last asked for pre-votes: the library calls it a follower meanwhile.
    asked_in: Option<u64>,
}

fn configuration(voters: &[u64], learners: &[u64]) -> Value {
    let names = |ids: &[u64]| ids.iter().copied().map(name).collect::<Value>();
    json!({"voters": names(voters), "newVoters": [], "learners": names(learners)})
}

impl Node {
    /// A leader's no-op is an entry that names the members once more.
    fn entries(&self, all: &[LogEntry]) -> Value {
        let said = |entry: &LogEntry| match entry.members().zip(entry.learners()) {
            None => json!({"term": entry.term, "value": String::from_utf8_lossy(&entry.command)}),
            Some((voters, learners)) if self.changes => json!({"term": entry.term, "configuration": configuration(&voters, &learners)}),
            Some(_) => json!({"term": entry.term, "value": null}),
        };
        all.iter().map(said).collect()
    }

    fn words(&self, message: &Message, dest: u64) -> Value {
        let mut said = match message {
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
            other => unreachable!("nobody asks for what sends {other:?}"),
        };
        (said["dest"], said["term"]) = (name(dest).into(), message.term().into());
        said
    }

    fn step(&mut self, event: Event) -> Result<Sent<Message>, String> {
        let actions = self.raft.step(event).map_err(|error| error.to_string())?;
        let sent = actions.iter().filter_map(|action| match action {
            Action::Send { to, message } => Some((message.clone(), self.words(message, *to))),
            _ => None,
        });
        Ok(sent.collect())
    }

    fn time_out(&mut self) -> Result<Sent<Message>, String> {
        for _ in 0..LONGEST_TIMEOUT {
            let asked = self.step(Event::Tick)?;
            if !asked.is_empty() || self.raft.is_leader() {
                self.asked_in = Some(self.raft.term());
                return Ok(asked);
            }
        }
        Err("only a voter stands for election".into())
    }

    fn stand(&mut self) -> Result<Sent<Message>, String> {
        let mut sent = vec![];
        for (_, asked) in self.time_out()? {
            let grant = PreVoteReply { term: self.raft.term(), vote_granted: true, from: id(&asked["dest"]) };
            sent.extend(self.step(Event::Message(Message::PreVoteReply(grant)))?);
        }
        Ok(sent)
    }
}

impl Server for Node {
    type Message = Message;
    const LIBRARY: [&'static str; 2] = ["raft-io", "1.0.0"];
    const HAS: &'static [&'static str] = &[];
    const OFFERS: &'static [&'static str] = &["PreVote", "Compaction", "SingleServerChanges"];
    const DOES: &'static [&'static str] = &["BecomeCandidate", "RequestPreVote", "InstallSnapshot", "StepDown"];

    fn start(ids: &[u64], voters: &[u64], options: &[&str]) -> Vec<Node> {
        let (pre_votes, changes) = (options.contains(&"PreVote"), options.contains(&"SingleServerChanges"));
        let node = |id: &u64| {
            let config = RaftConfig::new(*id, voters.to_vec()).with_election_timeout(1, LONGEST_TIMEOUT);
            let config = config.with_heartbeat_interval(1).with_max_batch(2);
            Node { raft: RaftNode::new(config.clone()), config, pre_votes, changes, is_founder: voters.contains(id), asked_in: None }
        };
        ids.iter().map(node).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Message>, String> {
        match action {
            "Timeout" => self.stand(),
            "BecomePreCandidate" => self.time_out(),
            "AppendEntries" | "InstallSnapshot" | "LeaderContactLapsed" => self.step(Event::Tick),
            "ClientRequest" => self.step(Event::Propose(text(&args["v"]).into())),
            "TakeSnapshot" => self.step(Event::Snapshot { index: self.raft.last_applied(), data: vec![] }),
            "AddServer" => self.step(Event::AddServer(id(&args["j"]))),
            "AddLearner" => self.step(Event::AddLearner(id(&args["j"]))),
            "RemoveServer" | "RemoveLearner" if self.raft.learners().contains(&id(&args["j"])) != (action == "RemoveLearner") => {
                Err("it has no such member".into())
            }
            "RemoveServer" | "RemoveLearner" => self.step(Event::RemoveServer(id(&args["j"]))),
            "Restart" => {
                self.raft = RaftNode::with_log(self.config.clone(), self.raft.log().clone());
                self.asked_in = None;
                Ok(vec![])
            }
            _ => Err(format!("the adapter has no {action}")),
        }
    }

    fn receive(&mut self, mut message: Message, entries: usize) -> Option<Sent<Message>> {
        if let Message::AppendEntries(m) = &mut message {
            m.entries.truncate(entries);
        }
        // Without the option nobody is kept from voting by a leader that it hears from.
        if !self.pre_votes && !self.raft.is_leader() {
            self.step(Event::Tick).expect("a tick");
        }
        let mut sent = self.step(Event::Message(message.clone())).expect("a log that can be written");
        match (message, &mut sent[..]) {
            (Message::RequestVote(_), []) => return None,
            (Message::PreVoteReply(m), []) if m.term > self.raft.term() => return None,
            // The paper's grant names the term that was asked about.
            (Message::PreVote(m), [(_, said)]) if said["voteGranted"] == true => said["term"] = m.term.into(),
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
        if self.asked_in == Some(raft.term()) && raft.leader().is_none() {
            state["role"] = "PreCandidate".into();
        }
        // Who joins counts itself among the first voters.
        if self.changes && self.is_founder {
            state["configuration"] = configuration(raft.members(), raft.learners());
        }
        state
    }
}

fn main() {
    adapter_loop::serve::<Node>();
}
