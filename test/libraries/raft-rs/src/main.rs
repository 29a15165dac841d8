//! Runs a cluster of TiKV's raft-rs, which logs what it does: `raft-rs-cluster SEED STEPS SERVERS [OPTION,...]`.
//! Without arguments it is an adapter.

mod adapter;
#[path = "../../adapter/adapter_loop.rs"]
mod adapter_loop;
#[path = "../../../../integrations/recorders/rust/raft_rs_trace.rs"]
mod raft_rs_trace;
#[path = "../../../../integrations/recorders/rust/raft_trace.rs"]
mod raft_trace;
mod server;

use raft::eraftpb::Message;
use server::Server;

/// Of 1,000 messages, how many are lost, and how many stay in the network to be received again.
const LOST: u64 = 50;
const REPEATED: u64 = 50;

/// xorshift64*: the seed decides all that happens.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33) % bound
    }
}

struct Cluster {
    random: Random,
    servers: Vec<Server>,
    network: Vec<Message>,
    cut_off: Option<u64>,
    transfers: bool,
    changes: bool,
    compacts: bool,
    commands: u64,
}

impl Cluster {
    fn any(&mut self) -> u64 {
        self.random.below(self.servers.len() as u64) + 1
    }

    fn deliver(&mut self) {
        if self.network.is_empty() {
            return;
        }
        let chance = self.random.below(1000);
        // Mostly one of the oldest, now and then any.
        let reach = match self.random.below(10) {
            0 => self.network.len(),
            _ => self.network.len().min(2 * self.servers.len()),
        };
        let at = self.random.below(reach as u64) as usize;
        let got = if chance < REPEATED { self.network[at].clone() } else { self.network.remove(at) };
        let is_cut_off = self.cut_off.is_some_and(|id| id == got.from || id == got.to);
        if is_cut_off || chance >= 1000 - LOST {
            return;
        }
        let sent = self.servers[got.to as usize - 1].receive(got);
        self.network.extend(sent);
    }

    /// One thing happens, to whom it may.
    fn step(&mut self) {
        let id = self.any();
        let server = &mut self.servers[id as usize - 1];
        let leads = server.leads();
        let sent = match self.random.below(1000) {
            0..=9 if !leads && server.votes() => {
                server.lose_contact();
                server.act(|node| node.campaign())
            }
            10..=14 => {
                server.restart();
                vec![]
            }
            15..=17 => {
                self.cut_off = Some(id);
                vec![]
            }
            18..=21 => {
                self.cut_off = None;
                vec![]
            }
            22..=29 if !leads => {
                server.lose_contact();
                vec![]
            }
            30..=129 if leads => {
                self.commands += 1;
                let command = format!("x{}", self.commands);
                server.act(|node| node.propose(vec![], command.into_bytes()))
            }
            130..=132 if leads && self.transfers => {
                let to = self.random.below(self.servers.len() as u64) + 1;
                self.servers[id as usize - 1].transfer(to)
            }
            133..=139 if leads && self.changes => {
                let other = self.random.below(self.servers.len() as u64) + 1;
                self.servers[id as usize - 1].change(other)
            }
            140..=143 if self.compacts => {
                server.compact();
                vec![]
            }
            144..=199 if leads => server.act(|node| node.tick()),
            _ => {
                self.deliver();
                vec![]
            }
        };
        self.network.extend(sent);
    }
}

fn main() {
    let given: Vec<String> = std::env::args().skip(1).collect();
    if given.is_empty() {
        return adapter_loop::serve::<adapter::Asked>();
    }
    let [seed, steps, size] = [0, 1, 2].map(|k| given[k].parse::<u64>().expect("a number"));
    let options: Vec<&str> = given.get(3).map_or(vec![], |text| text.split(',').filter(|name| !name.is_empty()).collect());
    let ids: Vec<u64> = (1..=size).collect();
    let has = |name: &str| options.contains(&name);
    let (voters, joining) = ids.split_at(if has("SingleServerChanges") { 3 } else { ids.len() });
    let mut cluster = Cluster {
        random: Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1),
        servers: ids.iter().map(|id| Server::new(*id, voters, joining, has("PreVote"), has("CheckQuorum"))).collect(),
        network: vec![],
        cut_off: None,
        transfers: has("LeadershipTransfer"),
        changes: has("SingleServerChanges"),
        compacts: has("Compaction"),
        commands: 0,
    };
    while cluster.servers.iter().map(|server| server.steps).sum::<u64>() < steps {
        cluster.step();
    }
}
