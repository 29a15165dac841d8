//! Converts raft-io's entries, snapshots and messages to the trace format.

use crate::adapter_loop::name;
use raft_io::{LogEntry, Message, Snapshot};
use serde_json::{Value, json};

pub fn configuration(voters: &[u64], learners: &[u64]) -> Value {
    let names = |ids: &[u64]| ids.iter().copied().map(name).collect::<Value>();
    json!({"voters": names(voters), "newVoters": [], "learners": names(learners)})
}

/// Converts entries. A leader's no-op is a configuration entry that repeats the membership, and
/// appears as such only if the run `has_changes`.
pub fn entries(all: &[LogEntry], has_changes: bool) -> Value {
    let encode = |entry: &LogEntry| match entry.members().zip(entry.learners()) {
        None => json!({"term": entry.term, "value": String::from_utf8_lossy(&entry.command)}),
        Some((voters, learners)) if has_changes => {
            json!({"term": entry.term, "configuration": configuration(&voters, &learners)})
        }
        Some(_) => json!({"term": entry.term, "value": null}),
    };
    all.iter().map(encode).collect()
}

pub fn snapshot(snapshot: &Snapshot) -> Value {
    // The ID `u64::MAX` separates the voters from the learners (PROTOCOL.md, section 3.2).
    let mut sets = snapshot.config.split(|id| *id == u64::MAX);
    let (voters, learners) = (sets.next().unwrap_or(&[]), sets.next().unwrap_or(&[]));
    json!({
        "lastIncludedIndex": snapshot.index, "lastIncludedTerm": snapshot.term,
        "configuration": configuration(voters, learners),
    })
}

/// Converts a message, except for its `dest`.
///
/// `request` is the encoded message that the sender is handling, or null. `read_round` is the
/// number of the sender's latest read.
pub fn message(message: &Message, request: &Value, read_round: u64, has_changes: bool) -> Value {
    let mut encoded = match message {
        Message::PreVote(m) => json!({
            "type": "PreVoteRequest", "lastLogIndex": m.last_log_index, "lastLogTerm": m.last_log_term,
        }),
        Message::PreVoteReply(m) => {
            json!({"type": "PreVoteResponse", "voteGranted": m.vote_granted})
        }
        Message::RequestVote(m) => json!({
            "type": "RequestVoteRequest", "leadershipTransfer": m.force,
            "lastLogIndex": m.last_log_index, "lastLogTerm": m.last_log_term,
        }),
        Message::RequestVoteReply(m) => {
            json!({"type": "RequestVoteResponse", "voteGranted": m.vote_granted})
        }
        Message::AppendEntries(m) => json!({
            "type": "AppendEntriesRequest", "entries": entries(&m.entries, has_changes),
            "prevLogIndex": m.prev_log_index, "prevLogTerm": m.prev_log_term,
            "leaderCommit": m.leader_commit, "readRound": 0,
        }),
        Message::AppendEntriesReply(m) => json!({
            "type": "AppendEntriesResponse", "success": m.success, "matchIndex": m.match_index,
            "readRound": 0,
        }),
        // A probe is equivalent to an empty request that matches every log.
        Message::ReadProbe(_) => json!({
            "type": "AppendEntriesRequest", "entries": [], "prevLogIndex": 0, "prevLogTerm": 0,
            "leaderCommit": 0, "readRound": read_round,
        }),
        Message::ReadProbeReply(m) => json!({
            "type": "AppendEntriesResponse", "success": request["term"] == m.term, "matchIndex": 0,
            "readRound": request["readRound"],
        }),
        Message::InstallSnapshot(m) => {
            let mut encoded = snapshot(&m.snapshot);
            encoded["type"] = "InstallSnapshotRequest".into();
            encoded["offset"] = 0.into();
            encoded["done"] = true.into();
            encoded
        }
        Message::InstallSnapshotReply(m) if m.last_index == 0 => {
            json!({"type": "InstallSnapshotResponse", "done": false})
        }
        Message::InstallSnapshotReply(m) => json!({
            "type": "InstallSnapshotResponse", "done": true, "lastIncludedIndex": m.last_index,
        }),
        Message::TimeoutNow(_) => json!({"type": "TimeoutNowRequest"}),
        other => unreachable!("unexpected message: {other:?}"),
    };
    encoded["term"] = match message {
        // In the specification, a granted pre-vote carries the term of the request.
        Message::PreVoteReply(m) if m.vote_granted => request["term"].clone(),
        _ => message.term().into(),
    };
    encoded
}
