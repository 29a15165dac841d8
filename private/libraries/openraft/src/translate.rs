//! Translates openraft's values into the trace format.
//!
//! openraft's log starts at index 0, with an entry of term 0 that holds the initial membership. The
//! trace states that membership in its header and omits the entry, so all other indexes are the same.

use openraft::raft::AppendEntriesResponse;
use openraft::{EmptyNode, EntryPayload, Membership, StoredMembership};
use serde_json::{Value, json};

use crate::network::{Message, Request, Response};
use crate::{Entry, Id, LogId};

pub fn name(id: Id) -> String {
    format!("s{id}")
}

pub fn names(ids: impl IntoIterator<Item = Id>) -> Vec<String> {
    ids.into_iter().map(name).collect()
}

pub fn index(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index)
}

pub fn term(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.leader_id.term)
}

/// Returns an object with the fields of both objects.
pub fn merge(mut first: Value, second: Value) -> Value {
    let Value::Object(fields) = second else {
        panic!("{second} is not an object")
    };
    first.as_object_mut().expect("an object").extend(fields);
    first
}

pub fn configuration(membership: &Membership<Id, EmptyNode>) -> Value {
    let voters = |n: usize| {
        names(
            membership
                .get_joint_config()
                .get(n)
                .cloned()
                .unwrap_or_default(),
        )
    };
    json!({"voters": voters(0), "newVoters": voters(1), "learners": names(membership.learner_ids())})
}

pub fn entry(entry: &Entry) -> Value {
    let term = entry.log_id.leader_id.term;
    match &entry.payload {
        EntryPayload::Blank => json!({"term": term, "value": null}),
        EntryPayload::Normal(command) => json!({"term": term, "value": command}),
        EntryPayload::Membership(it) => json!({"term": term, "configuration": configuration(it)}),
    }
}

pub fn snapshot(last: Option<LogId>, membership: &StoredMembership<Id, EmptyNode>) -> Value {
    let mut snapshot = json!({"lastIncludedIndex": index(last), "lastIncludedTerm": term(last)});
    if last.is_some() {
        snapshot["configuration"] = configuration(membership.membership());
    }
    snapshot
}

/// Returns true for a response from a node that did not act on the request: it has denied a vote
/// without adopting the candidate's term, or it has only buffered or refused a chunk. The trace
/// treats such a request as lost.
pub fn is_ignored(message: &Message) -> bool {
    match (&message.request, &message.response) {
        (Request::Vote(request), Some(Response::Vote(it))) => {
            !it.vote_granted && it.vote.leader_id.term < request.vote.leader_id.term
        }
        (Request::Chunk(request), Some(Response::Chunk(Ok(it)))) => {
            !request.done && it.vote <= request.vote
        }
        (_, Some(Response::Chunk(Err(_)))) => true,
        _ => false,
    }
}

/// Translates the messages of a step. Every chunk stands for its whole snapshot, so only the first
/// one counts as sent.
pub fn sent(messages: &[Message]) -> Value {
    let is_later_chunk = |it: &Message| {
        it.response.is_none() && matches!(&it.request, Request::Chunk(chunk) if chunk.offset > 0)
    };
    let shown = messages
        .iter()
        .filter(|it| !is_ignored(it) && !is_later_chunk(it));
    shown.map(message).collect()
}

pub fn message(message: &Message) -> Value {
    let fields = match &message.response {
        None => request(&message.request),
        Some(it) => response(&message.request, it),
    };
    merge(
        fields,
        json!({"source": name(message.source), "dest": name(message.dest)}),
    )
}

fn request(request: &Request) -> Value {
    match request {
        Request::Vote(it) => json!({
            "type": "RequestVoteRequest",
            "term": it.vote.leader_id.term,
            "lastLogIndex": index(it.last_log_id),
            "lastLogTerm": term(it.last_log_id),
        }),
        Request::Append(it) => json!({
            "type": "AppendEntriesRequest",
            "term": it.vote.leader_id.term,
            "prevLogIndex": index(it.prev_log_id),
            "prevLogTerm": term(it.prev_log_id),
            "entries": Vec::from_iter(it.entries.iter().filter(|it| it.log_id.index > 0).map(entry)),
            "leaderCommit": index(it.leader_commit),
        }),
        Request::Chunk(it) => merge(
            snapshot(it.meta.last_log_id, &it.meta.last_membership),
            json!({"type": "InstallSnapshotRequest", "term": it.vote.leader_id.term, "done": true}),
        ),
    }
}

/// Takes the fields that a response lacks from its request, as the caller does.
fn response(request: &Request, response: &Response) -> Value {
    match (request, response) {
        (_, Response::Vote(it)) => json!({
            "type": "RequestVoteResponse",
            "term": it.vote.leader_id.term,
            "voteGranted": it.vote_granted,
        }),
        (Request::Append(request), Response::Append(it)) => {
            let last = request
                .entries
                .last()
                .map(|entry| entry.log_id)
                .or(request.prev_log_id);
            let (vote, matched) = match it {
                AppendEntriesResponse::Success => (request.vote, Some(last)),
                AppendEntriesResponse::PartialSuccess(last) => (request.vote, Some(*last)),
                AppendEntriesResponse::Conflict => (request.vote, None),
                AppendEntriesResponse::HigherVote(vote) => (*vote, None),
            };
            json!({
                "type": "AppendEntriesResponse",
                "term": vote.leader_id.term,
                "success": matched.is_some(),
                "matchIndex": index(matched.flatten()),
            })
        }
        (Request::Chunk(request), Response::Chunk(Ok(it))) => json!({
            "type": "InstallSnapshotResponse",
            "term": it.vote.leader_id.term,
            "lastIncludedIndex": index(request.meta.last_log_id),
            "done": it.vote == request.vote,
        }),
        _ => unreachable!("a response has the type of its request"),
    }
}
