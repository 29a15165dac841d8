//! Runs an openraft cluster under random faults, and records its trace in `$RAFT_TRACE`.
//!
//! Usage: openraft-cluster SEED STEPS [--forget-votes]
//!
//! The run ends early if a crash leaves a gap in a server's log.
//!
//! `--forget-votes` is a negative control: a restart erases the candidate from the stored vote.

mod network;
#[path = "../../../../integrations/recorders/rust/raft_trace.rs"]
#[rustfmt::skip]
mod raft_trace;
mod server;
mod storage;
mod translate;

use std::collections::BTreeSet;
use std::io::Cursor;
use std::time::Duration;

use openraft::{ChangeMembers, Config, EmptyNode, SnapshotPolicy};
use rand::rngs::StdRng;
use rand::seq::IteratorRandom;
use rand::{RngExt, SeedableRng};
use serde_json::json;

use network::{Message, Request};
use raft_trace::Recorder;
use server::Server;
use storage::Recovery;
use translate::{name, names};

openraft::declare_raft_types!(
    pub Types: D = String, R = (), NodeId = Id, Node = EmptyNode
);

type Id = u64;
type Entry = openraft::Entry<Types>;
type LogId = openraft::LogId<Id>;
type Raft = openraft::Raft<Types>;
type Snapshot = openraft::Snapshot<Types>;
type Vote = openraft::Vote<Id>;

const SERVERS: std::ops::RangeInclusive<Id> = 1..=5;
const CLOCK_STEP: Duration = Duration::from_millis(25);

struct Cluster {
    random: StdRng,
    servers: Vec<Server>,
    in_flight: Vec<Message>,
    /// The servers on one side of the partition.
    isolated: BTreeSet<Id>,
    requests: u64,
    forgets_votes: bool,
}

impl Cluster {
    fn new(seed: u64, forgets_votes: bool) -> Cluster {
        let mut random = StdRng::seed_from_u64(seed);
        let voters: BTreeSet<Id> = (1..=random.random_range(2..=5)).collect();
        let header = json!({
            "implementation": {"name": "openraft", "version": "0.9.26"},
            "seed": seed,
            "initialVoters": names(voters.clone()),
            "options": ["LeaderNoOp", "JointConsensus", "ProgressReset", "Compaction"],
            "complete": ["changes", "steps", "received"],
            "membership": "on-append",
            "logMayLoseTail": true,
        });
        let recoveries = [
            Recovery::FromLeader,
            Recovery::SavedCommit,
            Recovery::PersistentMachine,
        ];
        let recovery = recoveries[random.random_range(0..3)];
        // A snapshot has eight bytes, and so up to three chunks.
        let snapshot_max_chunk_size = [3, 4, 8][random.random_range(0..3)];
        let start = |id| {
            // openraft draws a node's timeout once. A range of one value makes the seed decide it.
            let election_timeout = random.random_range(150..300);
            let config = Config {
                election_timeout_min: election_timeout,
                election_timeout_max: election_timeout + 1,
                max_payload_entries: random.random_range(2..8),
                snapshot_policy: SnapshotPolicy::LogsSinceLast(random.random_range(6..30)),
                max_in_snapshot_log_to_keep: random.random_range(0..4),
                purge_batch_size: 2,
                snapshot_max_chunk_size,
                ..Config::default()
            };
            let server = Server::new(
                id,
                config,
                Recorder::open(name(id), &names(SERVERS), &header),
            );
            server.storage.lock().recovery = recovery;
            server
        };
        let mut servers: Vec<Server> = SERVERS.map(start).collect();
        let in_flight = servers[0].step(
            json!({}),
            |raft| async move { raft.initialize(voters).await },
        );
        Cluster {
            random,
            servers,
            in_flight,
            isolated: BTreeSet::new(),
            requests: 0,
            forgets_votes,
        }
    }

    fn server(&mut self, id: Id) -> &mut Server {
        &mut self.servers[id as usize - 1]
    }

    fn step(&mut self) {
        let id = self.random.random_range(SERVERS);
        let leaders = SERVERS.filter(|id| {
            self.servers[*id as usize - 1]
                .membership_as_leader()
                .is_some()
        });
        let leader = leaders.choose(&mut self.random).unwrap_or(id);
        let target = if self.random.random_bool(0.3) {
            leader
        } else {
            id
        };
        let sent = match self.random.random_range(0..1000) {
            0..45 => self.write(leader),
            45..60 => self.read(leader),
            60..80 => self.change_membership(leader),
            80..120 => self.finish_snapshot(id),
            120..125 => {
                self.server(id).step(
                    json!({}),
                    |raft| async move { raft.trigger().elect().await },
                )
            }
            125..131 => self.crash(target),
            131..200 => self.restart(id),
            200..206 => self.partition(target),
            206..240 => self.advance_clocks(),
            _ if self.in_flight.is_empty() => self.advance_clocks(),
            _ => self.deliver(),
        };
        self.in_flight.extend(sent);
    }

    fn advance_clocks(&mut self) -> Vec<Message> {
        self.servers
            .iter_mut()
            .flat_map(|server| server.advance_clock(CLOCK_STEP))
            .collect()
    }

    /// Delivers, drops or duplicates a message. Prefers recent ones, so that a few get very late.
    fn deliver(&mut self) -> Vec<Message> {
        let count = self.in_flight.len();
        let first = if self.random.random_bool(0.5) {
            count.saturating_sub(3)
        } else {
            0
        };
        let message = self
            .in_flight
            .remove(self.random.random_range(first..count));
        let is_cut =
            self.isolated.contains(&message.source) != self.isolated.contains(&message.dest);
        if is_cut || self.random.random_bool(0.03) {
            return vec![];
        }
        if self.random.random_bool(0.03) {
            self.in_flight.extend(message.duplicate());
        }
        // Installing a snapshot takes several writes, and is too rare for `crash` to interrupt it.
        if matches!(&message.request, Request::Chunk(it) if it.done) && self.random.random_bool(0.1)
        {
            self.crash(message.dest);
        }
        self.server(message.dest).receive(message)
    }

    fn partition(&mut self, id: Id) -> Vec<Message> {
        self.isolated = match self.random.random_range(0..4) {
            0 => [id].into(),
            1 => [id, self.random.random_range(SERVERS)].into(),
            _ => BTreeSet::new(),
        };
        vec![]
    }

    /// Crashes a server now, or at one of its next writes.
    fn crash(&mut self, id: Id) -> Vec<Message> {
        match self.random.random_range(0..6) {
            writes @ 0..3 => self.server(id).storage.lock().writes_left = Some(writes),
            _ => self.server(id).crash(),
        }
        vec![]
    }

    fn restart(&mut self, id: Id) -> Vec<Message> {
        let forgets_votes = self.forgets_votes;
        let server = self.server(id);
        if server.is_running() {
            return vec![];
        }
        if let Some(vote) = server
            .storage
            .lock()
            .vote
            .as_mut()
            .filter(|_| forgets_votes)
        {
            vote.leader_id.voted_for = None;
            vote.committed = false;
        }
        server.restart()
    }

    fn write(&mut self, id: Id) -> Vec<Message> {
        self.requests += 1;
        let command = format!("w{}", self.requests);
        let line = json!({"action": "ClientRequest", "args": {"v": command}});
        self.server(id)
            .step(line, |raft| async move { raft.client_write(command).await })
    }

    fn read(&mut self, id: Id) -> Vec<Message> {
        // The documentation of `save_committed` warns that reads can be stale in this case.
        if self.server(id).storage.lock().recovery == Recovery::FromLeader {
            return vec![];
        }
        self.requests += 1;
        let read = format!("r{}", self.requests);
        self.server(id).read(read)
    }

    fn finish_snapshot(&mut self, id: Id) -> Vec<Message> {
        let server = self.server(id);
        let Some(builder) = server.storage.lock().builder.take() else {
            return vec![];
        };
        server.step(json!({"action": "TakeSnapshot"}), |_| async move {
            builder.send(())
        })
    }

    /// Adds or removes a learner, or replaces the voters with any set of members.
    fn change_membership(&mut self, id: Id) -> Vec<Message> {
        let Some(membership) = self.server(id).membership_as_leader() else {
            return vec![];
        };
        let members: BTreeSet<Id> = membership.nodes().map(|(id, _)| *id).collect();
        let configs = membership.get_joint_config();
        let other = self.random.random_range(SERVERS);
        let mut voters: BTreeSet<Id> = members
            .iter()
            .copied()
            .filter(|_| self.random.random_bool(0.75))
            .collect();
        if configs.len() > 1 && self.random.random_bool(0.7) {
            voters = configs[1].clone();
        }
        let (line, change) = if configs.len() == 1 && !members.contains(&other) {
            let line = json!({"action": "AddLearner", "args": {"j": name(other)}});
            (
                line,
                ChangeMembers::AddNodes([(other, EmptyNode {})].into()),
            )
        } else if configs.len() == 1 && !configs[0].contains(&other) && self.random.random_bool(0.3)
        {
            let line = json!({"action": "RemoveLearner", "args": {"j": name(other)}});
            (line, ChangeMembers::RemoveNodes([other].into()))
        } else if configs.len() > 1 {
            // Whatever the voters, the call must wait until the joint configuration is committed.
            (json!({"action": "AppendNewConfiguration"}), voters.into())
        } else {
            let line = json!({"action": "ChangeConfiguration", "args": {"newVoters": names(voters.clone())}});
            (line, voters.into())
        };
        let retain = self.random.random_bool(0.3);
        self.server(id).step(line, |raft| async move {
            raft.change_membership(change, retain).await
        })
    }
}

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let number = |n: usize| args.get(n).and_then(|it| it.parse::<u64>().ok());
    let (Some(seed), Some(steps)) = (number(0), number(1)) else {
        eprintln!("Usage: openraft-cluster SEED STEPS [--forget-votes]");
        std::process::exit(2);
    };
    let mut cluster = Cluster::new(seed, args.iter().any(|it| it == "--forget-votes"));
    for _ in 0..steps {
        cluster.step();
        let mut servers = cluster.servers.iter_mut();
        if let Some(server) = servers.find(|server| server.storage.lock().has_gap()) {
            server.record_damage();
            break;
        }
    }
}
