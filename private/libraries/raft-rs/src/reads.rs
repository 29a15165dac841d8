//! Follows a server's reads, so that the safety monitor can check each one for freshness.
//!
//! The trace format has no messages for a read that a follower forwards. The request and its
//! response therefore travel with the next message to the same server, and are lost, delayed and
//! duplicated with it. A follower begins a read whenever it handles an AppendEntries request, and a
//! leader handles the latest forwarded read at its next heartbeat. A confirmed read ends with its term.

use raft::ReadState;
use raft::eraftpb::Message;
use serde_json::{Value, json};
use std::mem::take;

/// A message that appears in the trace, and the read messages that travel with it.
#[derive(Clone)]
pub struct Envelope {
    pub message: Message,
    pub reads: Vec<Message>,
}

#[derive(Default)]
pub struct Reads {
    term: u64,
    /// The requests that wait for the leader's next heartbeat.
    pub forwarded: Vec<Message>,
    /// The requests and responses that wait for the next message to their recipient.
    pub outbox: Vec<Message>,
    pub confirmed: Vec<ReadState>,
    begun: Vec<String>,
    pending: Vec<String>,
}

fn id_of(context: &[u8]) -> String {
    context.iter().map(|byte| format!("{byte:02x}")).collect()
}

impl Reads {
    /// Discards the confirmations and messages of earlier terms. Clients keep waiting for their
    /// reads, because the library may still confirm one.
    pub fn enter_term(&mut self, term: u64) {
        if term != self.term {
            *self = Reads {
                term,
                pending: take(&mut self.pending),
                ..Reads::default()
            };
        }
    }

    pub fn begin(&mut self, context: &[u8]) {
        self.begun.push(id_of(context));
        self.pending.push(id_of(context));
    }

    pub fn envelope_for(&mut self, message: Message) -> Envelope {
        let outbox = take(&mut self.outbox).into_iter();
        let (reads, others) = outbox.partition(|read| read.to == message.to);
        self.outbox = others;
        Envelope { message, reads }
    }

    /// Serves the confirmed reads whose index has been applied. Returns the reads that began or were
    /// served since the last call, if there are any.
    pub fn marks(&mut self, applied: u64) -> Option<Value> {
        let is_ready = |id: &String| {
            let mut confirmed = self.confirmed.iter();
            confirmed.any(|read| read.index <= applied && id_of(&read.request_ctx) == *id)
        };
        let (served, pending): (Vec<_>, _) = self.pending.iter().cloned().partition(is_ready);
        self.pending = pending;
        self.confirmed.retain(|read| read.index > applied);
        let begun = take(&mut self.begun);
        (begun.len() + served.len() > 0).then(|| json!({"begun": begun, "served": served}))
    }
}
