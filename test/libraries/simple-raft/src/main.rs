//! The adapter of simple-raft, which shows no vote.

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
    /// The term of its last election: the library does not tell a candidate from a follower without a leader.
    stood: Option<TermId>,
}

fn entry(of: &LogEntry) -> Value {
    json!({"term": of.term.id, "value": (!of.data.is_empty()).then(|| String::from_utf8_lossy(&of.data))})
}

fn words(message: &RaftMessage, dest: u64) -> Value {
    let mut said = match message.rpc.as_ref().expect("a call") {
        Rpc::VoteRequest(m) => json!({"type": "RequestVoteRequest", "lastLogIndex": m.last_log_idx.id, "lastLogTerm": m.last_log_term.id}),
        Rpc::VoteResponse(m) => json!({"type": "RequestVoteResponse", "voteGranted": m.vote_granted}),
        Rpc::AppendRequest(m) => json!({
            "type": "AppendEntriesRequest", "prevLogIndex": m.prev_log_idx.id, "prevLogTerm": m.prev_log_term.id,
            "entries": m.entries.iter().map(entry).collect::<Value>(), "leaderCommit": m.leader_commit.id,
        }),
        Rpc::AppendResponse(m) => json!({"type": "AppendEntriesResponse", "success": m.success, "matchIndex": m.match_idx.id}),
    };
    (said["dest"], said["term"]) = (name(dest).into(), message.term.id.into());
    said
}

impl Node {
    /// What a call has returned, and the entries that are due behind it.
    fn send(&mut self, first: Option<SendableRaftMessage<u64>>) -> Sent<(u64, RaftMessage)> {
        let (source, peers) = (*self.raft.node_id(), self.raft.peers().clone());
        let mut sent = vec![];
        for one in first.into_iter().chain(peers.iter().filter_map(|peer| self.raft.append_entries(*peer))) {
            let to = match one.dest {
                RaftMessageDestination::Broadcast => peers.clone(),
                RaftMessageDestination::To(peer) => [peer].into(),
            };
            sent.extend(to.into_iter().map(|dest| ((source, one.message.clone()), words(&one.message, dest))));
        }
        sent
    }
}

impl Server for Node {
    type Message = (u64, RaftMessage);
    const LIBRARY: [&'static str; 2] = ["simple-raft", "0.2.0"];
    const HAS: &'static [&'static str] = &["LeaderNoOp"];
    const OFFERS: &'static [&'static str] = &[];
    /// The library has no way to start with a term or a vote.
    const DOES: &'static [&'static str] = &["Restart"];

    fn start(ids: &[u64], _: &[u64], _: &[&str]) -> Vec<Node> {
        let state = |id: &u64| RaftState::new(*id, ids.iter().copied().collect(), RaftLogMemory::new_unbounded(), StepRng::new(0, 0), CONFIG);
        ids.iter().map(state).map(|raft| Node { raft, stood: None }).collect()
    }

    fn act(&mut self, action: &str, args: &Value) -> Result<Sent<Self::Message>, String> {
        let first = match action {
            "Timeout" => self.raft.timeout().inspect(|asked| self.stood = Some(asked.message.term)),
            "ClientRequest" => self.raft.client_request(text(&args["v"]).to_owned().into()).map(|()| None).or(Err("it does not lead"))?,
            "AppendEntries" => {
                // A leader waits for an answer until its host tells it that the link was broken.
                for peer in self.raft.peers().clone() {
                    if self.raft.replication_state(&peer).is_some_and(|known| known.inflight.is_some()) {
                        self.raft.reset_peer(peer);
                    }
                }
                self.raft.timer_tick()
            }
            _ => return Err(format!("the library has no {action}")),
        };
        Ok(self.send(first))
    }

    fn receive(&mut self, (source, mut message): Self::Message, entries: usize) -> Option<Sent<Self::Message>> {
        if let Some(Rpc::AppendRequest(m)) = &mut message.rpc {
            m.entries.truncate(entries);
        }
        let answer = self.raft.receive(message, source);
        Some(self.send(answer))
    }

    fn state(&mut self) -> Value {
        let log = self.raft.log_mut();
        let log: Value = (1..=log.last_index().id).map(|id| entry(&log.get(LogIndex { id }).expect("an entry"))).collect();
        let (leader, term) = self.raft.leader();
        let role = match leader {
            Some(_) if self.raft.is_leader() => "Leader",
            None if self.stood == Some(*term) => "Candidate",
            _ => "Follower",
        };
        let mut state = json!({"currentTerm": term.id, "role": role, "log": log, "commitIndex": self.raft.commit_idx().id});
        for peer in self.raft.peers() {
            if let Some(known) = self.raft.replication_state(peer) {
                state["nextIndex"][name(*peer)] = known.next_idx.id.into();
                state["matchIndex"][name(*peer)] = known.match_idx.id.into();
            }
        }
        state
    }
}

fn main() {
    adapter_loop::serve::<Node>();
}
