//! Records a server of the crate `raft` 0.7 for `raft-conformance check`: docs/RecorderRaftRs.md.

use std::collections::HashMap;

use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState, Entry, EntryType, Message, MessageType};
use raft::{Changer, GetEntriesContext, RawNode, Result, StateRole, Storage};
use serde_json::{json, Map, Value};

use super::raft_trace;

/// What the library does otherwise than the paper, and is safe: docs/Differences.md has each.
const ACCEPTED: &[&str] = &[
    // What was sent is taken for received, until somebody says otherwise.
    "AppendEntries.nextIndex",
    "AppendEntriesRequest.leaderCommit",
    "AppendEntriesResponse.matchIndex",
    "Restart.commitIndex",
    // A storage may keep entries that a snapshot covers, and send them.
    "TakeSnapshot.snapshot",
    "AppendEntries.prevLogIndex",
    "Restart.snapshot",
    "ApplyEntry.snapshot",
    // A snapshot is answered as if it were entries; who has its last entry only commits up to there.
    "InstallSnapshotResponse.sent",
    "HandleInstallSnapshotRequest.snapshot",
    // Of a server that it removes and adds again, a leader knows nothing.
    "MatchIndexMonotonic",
    // Votes and pre-votes carry commitIndex, and the receiver commits by it.
    "HandlePreVoteRequest.commitIndex",
    "HandlePreVoteResponse.commitIndex",
    "HandleRequestVoteRequest.commitIndex",
    "HandleRequestVoteResponse.commitIndex",
    // A candidate gives up when a majority refuses; who knows a leader refuses its vote.
    "HandlePreVoteResponse.role",
    "HandleRequestVoteResponse.role",
    "ApplyEntry.role",
    "RequestVoteResponse.voteGranted",
    "PreVoteResponse.voteGranted",
    "BecomeCandidate.servers",
];

/// Records one server; without RAFT_TRACE it does nothing.
#[derive(Default)]
pub struct Recorder {
    trace: raft_trace::Recorder,
    /// What the last line said, but for the log and how much of it is applied.
    said: Value,
    /// The last entry that is known to be applied.
    applied: u64,
    /// The configuration that the server went by at the last line, whether or not it was a member.
    goes_by: Value,
    /// The last entry that a snapshot covers, of those that it has sent.
    snapshot: u64,
    /// Index and term of the last entry then.
    end: (u64, u64),
    /// The configurations behind entries that change the membership, by index and term: such an entry tells the change.
    configurations: HashMap<(u64, u64), Value>,
}

fn name(id: u64) -> String {
    format!("s{id}")
}

fn name_or_nil(id: u64) -> Value {
    if id == 0 { Value::Null } else { name(id).into() }
}

fn names(ids: &[u64]) -> Vec<String> {
    let mut names: Vec<String> = ids.iter().map(|id| name(*id)).collect();
    names.sort();
    names
}

fn configuration(of: &ConfState) -> Value {
    let (voters, next) = match of.get_voters_outgoing() {
        [] => (of.get_voters(), &[][..]),
        outgoing => (outgoing, of.get_voters()),
    };
    json!({"voters": names(voters), "newVoters": names(next), "learners": names(of.get_learners())})
}

fn text(data: &[u8]) -> String {
    match std::str::from_utf8(data) {
        Ok(text) => text.into(),
        Err(_) => data.iter().map(|byte| format!("{byte:02x}")).collect(),
    }
}

fn change_in(entry: &Entry) -> ConfChangeV2 {
    let mut change = ConfChangeV2::default();
    if entry.get_entry_type() == EntryType::EntryConfChangeV2 {
        change.merge_from_bytes(&entry.data).expect("a change of the membership");
        return change;
    }
    let mut only = ConfChange::default();
    only.merge_from_bytes(&entry.data).expect("a change of the membership");
    let mut single = ConfChangeSingle::default();
    single.set_change_type(only.get_change_type());
    single.node_id = only.node_id;
    change.mut_changes().push(single);
    change
}

impl Recorder {
    /// `founders`: the voters that the cluster starts with; `joining`: the servers that join it later.
    pub fn new<T: Storage>(node: &RawNode<T>, founders: &[u64], joining: &[u64]) -> Recorder {
        let (id, log) = (name(node.raft.id), &node.raft.raft_log);
        let mut new = Recorder { goes_by: configuration(&node.raft.prs().conf().to_conf_state()), ..Default::default() };
        new.said = new.state(node);
        let mut header = json!({
            "initialVoters": names(founders), "implementation": {"name": "raft-rs", "version": "0.7.0"}, "accept": ACCEPTED,
        });
        // A cluster may be founded with a snapshot.
        if log.first_index() > 1 {
            header["initial"][&id] = new.said.clone();
            header["initial"][&id]["log"] = json!([]);
        }
        new.trace = raft_trace::Recorder::open(id, &names(&[founders, joining].concat()), header);
        if new.trace.restarted() {
            new.tell(node, json!({"action": "Restart"}), &[], None);
            new.flush();
        }
        new.end = (log.last_index(), log.last_term());
        new
    }

    /// Writes down what is known, before anybody learns of it.
    pub fn flush(&mut self) {
        self.trace.flush();
    }

    /// Has the server handle a message.
    pub fn step<T: Storage>(&mut self, node: &mut RawNode<T>, message: Message) -> Result<()> {
        if !self.trace.on() {
            return node.step(message);
        }
        self.settle(node);
        let before = node.raft.msgs.len();
        let received = message.clone();
        let handled = node.step(message);
        self.note_configurations(node);
        // It tells the leader nothing of the log.
        let tells = received.get_msg_type() != MessageType::MsgHeartbeatResponse;
        let mut line = json!({});
        if let Some(mut said) = self.words(node, &received, true).filter(|_| tells && handled.is_ok()) {
            let untold: &[&str] = match received.get_msg_type() {
                // Only the leader knows from where on it sends one.
                MessageType::MsgHeartbeat => &["prevLogIndex", "prevLogTerm"],
                // So is a request answered that comes from an earlier term.
                MessageType::MsgAppendResponse if received.index == 0 => &["success", "matchIndex"],
                _ => &[],
            };
            for field in untold {
                said.as_object_mut().expect("an object").remove(*field);
            }
            line = json!({"action": format!("Handle{}", said["type"].as_str().expect("a name")), "message": said});
        }
        if received.get_msg_type() == MessageType::MsgSnapshot {
            // The answer has a line of its own, so that to accept how it differs hides nothing of this one.
            self.tell(node, line.clone(), &[], None);
        }
        self.tell(node, line, added(node, before), Some(&received));
        handled
    }

    /// Has the server do something of its own accord, or that a client or an operator asks for.
    pub fn act<T: Storage, R>(&mut self, node: &mut RawNode<T>, act: impl FnOnce(&mut RawNode<T>) -> R) -> R {
        if !self.trace.on() {
            return act(node);
        }
        self.settle(node);
        let before = node.raft.msgs.len();
        let result = act(node);
        self.note_configurations(node);
        self.tell(node, json!({}), added(node, before), None);
        result
    }

    /// Tells what a server sends once its entries are written.
    pub fn advanced<T: Storage>(&mut self, node: &RawNode<T>, sent: &[Message]) {
        if self.trace.on() {
            self.tell(node, json!({}), sent, None);
        }
    }

    /// Tells what has come of the node since the last line, as a log that was cut.
    fn settle<T: Storage>(&mut self, node: &RawNode<T>) {
        self.tell(node, json!({}), &[], None);
    }

    /// Another configuration shows that the next change has been applied, before the library counts it so.
    fn note_applied<T: Storage>(&mut self, node: &RawNode<T>) {
        let now = configuration(&node.raft.prs().conf().to_conf_state());
        self.applied = self.applied.max(node.raft.raft_log.applied());
        if now != self.goes_by {
            let unapplied = log_from(node, self.applied + 1);
            let change = unapplied.iter().find(|entry| entry.get_entry_type() != EntryType::EntryNormal);
            self.applied = change.map_or(self.applied, |entry| entry.index);
            self.goes_by = now;
        }
    }

    /// Remembers what the changes of the membership lead to that are not applied yet.
    fn note_configurations<T: Storage>(&mut self, node: &RawNode<T>) {
        let raft = &node.raft;
        if raft.raft_log.last_index() <= self.end.0 && raft.raft_log.last_term() == self.end.1 {
            return;
        }
        let mut tracker = raft.prs().clone();
        for entry in log_from(node, self.applied + 1) {
            if entry.get_entry_type() == EntryType::EntryNormal {
                continue;
            }
            let change = change_in(&entry);
            let mut changer = Changer::new(&tracker);
            let changed = if change.leave_joint() {
                changer.leave_joint()
            } else if let Some(leaves) = change.enter_joint() {
                changer.enter_joint(leaves, &change.changes)
            } else {
                changer.simple(&change.changes)
            };
            // The library passes over a change that cannot be made.
            if let Ok((conf, changes)) = changed {
                tracker.apply_conf(conf, changes, entry.index);
            }
            self.configurations.insert((entry.index, entry.term), configuration(&tracker.conf().to_conf_state()));
        }
    }

    /// `before`: the term of the entry before them. Only the first of a term is the paper's no-op; another empty entry,
    /// as a refused change of the membership leaves it, is an empty command.
    fn entries(&self, before: u64, all: &[Entry]) -> Vec<Value> {
        let terms = std::iter::once(before).chain(all.iter().map(|entry| entry.term));
        let said = |(entry, before): (&Entry, u64)| match entry.get_entry_type() {
            EntryType::EntryNormal if entry.data.is_empty() && entry.term != before => json!({"term": entry.term, "value": null}),
            EntryType::EntryNormal => json!({"term": entry.term, "value": text(&entry.data)}),
            // Of one that was applied before the server started, nothing else is known.
            _ => match self.configurations.get(&(entry.index, entry.term)) {
                Some(known) => json!({"term": entry.term, "configuration": known}),
                None => json!({"term": entry.term}),
            },
        };
        all.iter().zip(terms).map(said).collect()
    }

    fn state<T: Storage>(&self, node: &RawNode<T>) -> Value {
        let raft = &node.raft;
        let log = &raft.raft_log;
        let role = match raft.state {
            StateRole::Follower => "Follower",
            StateRole::PreCandidate => "PreCandidate",
            StateRole::Candidate => "Candidate",
            StateRole::Leader => "Leader",
        };
        let mut state = json!({
            "currentTerm": raft.term, "votedFor": name_or_nil(raft.vote), "role": role, "commitIndex": log.committed,
        });
        let conf = raft.prs().conf().to_conf_state();
        // Who joins, or has left, goes by none.
        if conf.get_voters().contains(&raft.id) || conf.get_learners().contains(&raft.id) {
            state["configuration"] = self.goes_by.clone();
        }
        // What a leader sends it has taken, though its log goes back further.
        let covered = self.snapshot.max(log.first_index() - 1);
        state["snapshot"] = json!({"lastIncludedIndex": covered});
        // A storage need not know the term of an entry that it has cut off.
        if let Ok(term @ 1..) = log.term(covered) {
            state["snapshot"]["lastIncludedTerm"] = term.into();
        }
        if role == "Leader" {
            let (mut next, mut matched) = (Map::new(), Map::new());
            for (id, progress) in raft.prs().iter().filter(|(id, _)| **id != raft.id) {
                next.insert(name(*id), progress.next_idx.into());
                matched.insert(name(*id), progress.matched.into());
            }
            state["nextIndex"] = next.into();
            state["matchIndex"] = matched.into();
            state["transferTarget"] = name_or_nil(raft.lead_transferee.unwrap_or(0));
        }
        state
    }

    /// A message in the paper's words, unless the paper knows no such message. `is_current`: it answers a request of
    /// its own term, which it does not say itself.
    fn words<T: Storage>(&self, node: &RawNode<T>, m: &Message, is_current: bool) -> Option<Value> {
        let log = &node.raft.raft_log;
        let append = |before: u64, term: u64| {
            json!({"prevLogIndex": before, "prevLogTerm": term, "entries": self.entries(term, &m.entries), "leaderCommit": m.commit})
        };
        let (kind, fields) = match m.get_msg_type() {
            MessageType::MsgRequestVote => ("RequestVoteRequest", json!({"lastLogIndex": m.index, "lastLogTerm": m.log_term})),
            MessageType::MsgRequestPreVote => ("PreVoteRequest", json!({"lastLogIndex": m.index, "lastLogTerm": m.log_term})),
            MessageType::MsgRequestVoteResponse => ("RequestVoteResponse", json!({"voteGranted": !m.reject})),
            MessageType::MsgRequestPreVoteResponse => ("PreVoteResponse", json!({"voteGranted": !m.reject})),
            MessageType::MsgAppend => ("AppendEntriesRequest", append(m.index, m.log_term)),
            // It carries the smaller of matchIndex and commitIndex, and follows what the peer is known to have.
            MessageType::MsgHeartbeat => {
                let matched = node.raft.prs().get(m.to).map_or(0, |progress| progress.matched);
                let mut fields = append(matched, log.term(matched).unwrap_or(0));
                if matched > 0 && fields["prevLogTerm"] == 0 {
                    // The storage has cut it off.
                    fields.as_object_mut().expect("an object").remove("prevLogTerm");
                }
                ("AppendEntriesRequest", fields)
            }
            MessageType::MsgAppendResponse => {
                // To a request of an earlier term it says its own term, and does not call it a rejection.
                let success = !m.reject && is_current;
                ("AppendEntriesResponse", json!({"success": success, "matchIndex": if success { m.index } else { 0 }}))
            }
            MessageType::MsgHeartbeatResponse => ("AppendEntriesResponse", json!({"success": true})),
            MessageType::MsgSnapshot => {
                let of = m.get_snapshot().get_metadata();
                let fields = json!({
                    "lastIncludedIndex": of.index, "lastIncludedTerm": of.term, "offset": 0, "done": true,
                    "configuration": configuration(of.get_conf_state()),
                });
                ("InstallSnapshotRequest", fields)
            }
            MessageType::MsgTimeoutNow => ("TimeoutNowRequest", json!({})),
            _ => return None,
        };
        let mut said = json!({"type": kind, "source": name(m.from), "dest": name(m.to), "term": m.term});
        said.as_object_mut().expect("an object").extend(fields.as_object().expect("an object").clone());
        Some(said)
    }

    /// What a server has done that no message asked for, by what has changed.
    fn action(&self, now: &Value, new: &[Entry], sent: &[Value]) -> Value {
        let was = |field: &str| self.said.get(field).unwrap_or(&Value::Null);
        let is = |field: &str| now.get(field).unwrap_or(&Value::Null);
        let plain = |action: &str| json!({"action": action});
        if sent.first().is_some_and(|first| first["type"] == "PreVoteRequest") {
            plain("BecomePreCandidate")
        } else if is("currentTerm") != was("currentTerm") {
            plain("Timeout")
        } else if was("role") == "Leader" && is("role") != "Leader" {
            plain("QuorumContactLapsed")
        } else if is("transferTarget").is_string() && is("transferTarget") != was("transferTarget") {
            json!({"action": "TransferLeadership", "args": {"j": is("transferTarget")}})
        } else if was("transferTarget").is_string() && is("transferTarget").is_null() {
            plain("AbortTransfer")
        } else if let Some(entry) = new.first() {
            match entry.get_entry_type() {
                EntryType::EntryNormal => plain("ClientRequest"),
                _ => asked(&change_in(entry)),
            }
        } else if is("snapshot")["lastIncludedIndex"] != was("snapshot")["lastIncludedIndex"] {
            plain("TakeSnapshot")
        } else if let Some(first) = sent.first() {
            plain(first["type"].as_str().expect("a name").trim_end_matches("Request"))
        } else {
            json!({})
        }
    }

    /// Adds a line, unless nothing has happened that the paper knows of.
    fn tell<T: Storage>(&mut self, node: &RawNode<T>, mut line: Value, sent: &[Message], received: Option<&Message>) {
        let log = &node.raft.raft_log;
        self.note_applied(node);
        let is_current = |m: &Message| received.is_some_and(|request| request.term == m.term);
        for m in sent.iter().filter(|m| m.get_msg_type() == MessageType::MsgSnapshot) {
            let index = m.get_snapshot().get_metadata().index;
            if index > self.snapshot.max(log.first_index() - 1) {
                self.snapshot = index;
                let taken = json!({"lastIncludedIndex": index, "lastIncludedTerm": m.get_snapshot().get_metadata().term});
                self.said["snapshot"] = taken.clone();
                let state = json!({"snapshot": taken});
                self.trace.record(json!({"action": "TakeSnapshot", "state": state}));
            }
        }
        let sent: Vec<Value> = sent.iter().filter_map(|m| self.words(node, m, is_current(m))).collect();
        let mut state = self.state(node);
        let end = (log.last_index(), log.last_term());
        let is_answer = line["message"]["type"].as_str().is_some_and(|kind| kind.ends_with("Response"));
        if sent.is_empty() && !is_answer && end == self.end && state == self.said && line["action"] != "Restart" {
            return;
        }
        if line.get("action").is_none() {
            let new = if end.0 > self.end.0 { log_from(node, self.end.0 + 1) } else { vec![] };
            line = self.action(&state, &new, &sent);
        }
        self.said = state.clone();
        if end != self.end {
            // What has changed since it was written.
            let from = log.unstable().offset.max(self.snapshot + 1);
            let entries = self.entries(log.term(from - 1).unwrap_or(self.end.1), &log_from(node, from));
            state["logTail"] = json!({"from": from, "entries": entries});
            self.end = end;
        }
        state["lastLogIndex"] = end.0.into();
        state["lastLogTerm"] = end.1.into();
        state["lastApplied"] = self.applied.max(log.first_index() - 1).into();
        line["state"] = state;
        if !sent.is_empty() || line["action"] != "HandleInstallSnapshotRequest" {
            line["sent"] = sent.into();
        }
        self.trace.record(line);
    }
}

/// The messages that wait to be sent, from one on; `ready` takes them away.
fn added<T: Storage>(node: &RawNode<T>, first: usize) -> &[Message] {
    node.raft.msgs.get(first..).unwrap_or(&[])
}

fn log_from<T: Storage>(node: &RawNode<T>, first: u64) -> Vec<Entry> {
    let log = &node.raft.raft_log;
    let all = log.entries(first.max(log.first_index()), None, GetEntriesContext::empty(false));
    all.expect("the entries of the log")
}

/// A change of the membership, as a leader is asked for it.
fn asked(change: &ConfChangeV2) -> Value {
    match change.get_changes() {
        [only] if change.enter_joint().is_none() => {
            let action = match only.get_change_type() {
                ConfChangeType::AddNode => "AddServer",
                ConfChangeType::RemoveNode => "RemoveServer",
                ConfChangeType::AddLearnerNode => "AddLearner",
            };
            json!({"action": action, "args": {"j": name(only.node_id)}})
        }
        // It leaves a joint configuration by itself.
        [] => json!({}),
        _ => json!({"action": "ChangeConfiguration"}),
    }
}
