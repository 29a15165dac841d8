//! The adapter for simple-raft. The library does not expose votedFor, so the state omits it.

#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;

use adapter_loop::{name, text, Sent, Server};
use rand::rngs::mock::StepRng;
use serde_json::{json, Value};
use simple_raft::core::RaftState;
use simple_raft::log::{mem::RaftLogMemory, RaftLog};
use simple_raft::message::{LogEntry, LogIndex, RaftMessage, RaftMessageDestination, Rpc, SendableRaftMessage, TermId};
use simple_raft::node::RaftConfig;

const CONFIG: RaftConfig = RaftConfig { election_timeout_ticks: 10, heartbeat_interval_ticks: 1, replication_chunk_size: 1024 };

struct Node {
    raft: RaftState<RaftLogMemory, StepRng, u64>,
    /// The term of the server's last election. The library's API does not distinguish a candidate
    /// from a follower that has no leader.
    campaign_term: Option<TermId>,
}

fn encode_entry(entry: &LogEntry) -> Value {
    json!({"term": entry.term.id, "value": (!entry.data.is_empty()).then(|| String::from_utf8_lossy(&entry.data))})
}

fn encode_message(message: &RaftMessage, dest: u64) -> Value {
    let mut encoded = match message.rpc.as_ref().expect("message should contain an RPC") {
        Rpc::VoteRequest(m) => json!({"type": "RequestVoteRequest", "lastLogIndex": m.last_log_idx.id, "lastLogTerm": m.last_log_term.id}),
        Rpc::VoteResponse(m) => json!({"type": "RequestVoteResponse", "voteGranted": m.vote_granted}),
        Rpc::AppendRequest(m) => json!({
            "type": "AppendEntriesRequest", "prevLogIndex": m.prev_log_idx.id, "prevLogTerm": m.prev_log_term.id,
            "entries": m.entries.iter().map(encode_entry).collect::<Value>(), "leaderCommit": m.leader_commit.id,
        }),
        Rpc::AppendResponse(m) => json!({"type": "AppendEntriesResponse", "success": m.success, "matchIndex": m.match_idx.id}),
    };
    (encoded["dest"], encoded["term"]) = (name(dest).into(), message.term.id.into());
    encoded
}

impl Node {
    /// Returns the message `first`, if any, followed by the AppendEntries requests that are now
    /// due.
    fn send(&mut self, first: Option<SendableRaftMessage<u64>>) -> Sent<(u64, RaftMessage)> {
        let (source, peers) = (*self.raft.node_id(), self.raft.peers().clone());
        let mut sent = vec![];
        for outgoing in first.into_iter().chain(peers.iter().filter_map(|peer| self.raft.append_entries(*peer))) {
            let to = match outgoing.dest {
                RaftMessageDestination::Broadcast => peers.clone(),
                RaftMessageDestination::To(peer) => [peer].into(),
            };
            sent.extend(to.into_iter().map(|dest| ((source, outgoing.message.clone()), encode_message(&outgoing.message, dest))));
        }
        sent
    }
}

impl Server for Node {
    type Message = (u64, RaftMessage);
    const LIBRARY: [&'static str; 2] = ["simple-raft", "0.2.0"];
    const FIXED_OPTIONS: &'static [&'static str] = &["LeaderNoOp"];
    const SUPPORTED_OPTIONS: &'static [&'static str] = &[];
    /// The library cannot restore a term or a vote, so it cannot restart. Listing Restart as an
    /// automatic action keeps the driver from requesting it.
    const AUTOMATIC_ACTIONS: &'static [&'static str] = &["Restart"];

    fn start(ids: &[u64], _: &[u64], _: &[&str]) -> Vec<Node> {
        let state = |id: &u64| RaftState::new(*id, ids.iter().copied().collect(), RaftLogMemory::new_unbounded(), StepRng::new(0, 0), CONFIG);
        ids.iter().map(state).map(|raft| Node { raft, campaign_term: None }).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Self::Message>, String> {
        let first = match action {
            "Timeout" => self.raft.timeout().inspect(|request| self.campaign_term = Some(request.message.term)),
            "ClientRequest" => self.raft.client_request(text(&args["v"]).to_owned().into()).map(|()| None).or(Err("the server is not the leader"))?,
            "AppendEntries" => {
                // A leader waits for a response indefinitely, unless the host reports that the
                // connection was reset.
                for peer in self.raft.peers().clone() {
                    if self.raft.replication_state(&peer).is_some_and(|progress| progress.inflight.is_some()) {
                        self.raft.reset_peer(peer);
                    }
                }
                self.raft.timer_tick()
            }
            _ => return Err(format!("the library does not support {action}")),
        };
        Ok(self.send(first))
    }

    fn receive(&mut self, (source, mut message): Self::Message, entries: usize) -> Option<Sent<Self::Message>> {
        if let Some(Rpc::AppendRequest(m)) = &mut message.rpc {
            m.entries.truncate(entries);
        }
        let response = self.raft.receive(message, source);
        Some(self.send(response))
    }

    fn state(&mut self) -> Value {
        let log = self.raft.log_mut();
        let log: Value = (1..=log.last_index().id).map(|id| encode_entry(&log.get(LogIndex { id }).expect("log should contain the entry"))).collect();
        let (leader, term) = self.raft.leader();
        let role = match leader {
            Some(_) if self.raft.is_leader() => "Leader",
            None if self.campaign_term == Some(*term) => "Candidate",
            _ => "Follower",
        };
        let mut state = json!({"currentTerm": term.id, "role": role, "log": log, "commitIndex": self.raft.commit_idx().id});
        for peer in self.raft.peers() {
            if let Some(progress) = self.raft.replication_state(peer) {
                state["nextIndex"][name(*peer)] = progress.next_idx.id.into();
                state["matchIndex"][name(*peer)] = progress.match_idx.id.into();
            }
        }
        state
    }
}

fn main() {
    adapter_loop::serve::<Node>();
}
