//! A minimal Raft server for the test vector runner. Replace it with your own implementation.
//!
//! Set `RAFT_BUG=VoteWithoutLogCheck` to inject a bug that skips the election restriction (§5.4.1).
use crate::{items, text};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

fn has_bug() -> bool {
    std::env::var("RAFT_BUG").is_ok_and(|bug| bug == "VoteWithoutLogCheck")
}

fn number(value: &Value) -> usize {
    value.as_u64().unwrap_or_default() as usize
}

struct Server<'a> {
    id: &'a str,
    role: &'a str,
    term: usize,
    voted_for: Option<&'a str>,
    log: Vec<Value>,
    commit: usize,
    votes: BTreeSet<&'a str>,
    next: BTreeMap<&'a str, usize>,
    matched: BTreeMap<&'a str, usize>,
    sent: Vec<Value>,
    timer_was_reset: bool,
}

impl<'a> Server<'a> {
    fn term_at(&self, index: usize) -> usize {
        let entry = index.checked_sub(1).and_then(|k| self.log.get(k));
        entry.map_or(0, |entry| number(&entry["term"]))
    }

    fn send(&mut self, kind: &str, dest: &str, mut m: Value) {
        (m["type"], m["term"]) = (kind.into(), self.term.into());
        (m["source"], m["dest"]) = (self.id.into(), dest.into());
        self.sent.push(m);
    }

    /// Handles an AppendEntries request from the current term. Returns the index of the request's
    /// last entry, or `None` if the consistency check fails (§5.3).
    fn append(&mut self, m: &Value) -> Option<usize> {
        self.role = "Follower";
        self.timer_was_reset = true;
        let mut index = number(&m["prevLogIndex"]);
        if m["prevLogTerm"] != self.term_at(index) {
            return None;
        }
        for entry in items(&m["entries"]) {
            if entry["term"] != self.term_at(index + 1) {
                self.log.truncate(index);
                self.log.push(entry.clone());
            }
            index += 1;
        }
        self.commit = self.commit.max(number(&m["leaderCommit"]).min(index));
        Some(index)
    }

    fn receive(&mut self, m: &'a Value) {
        if number(&m["term"]) > self.term {
            (self.term, self.voted_for, self.role) = (number(&m["term"]), None, "Follower");
        }
        let (current, from) = (m["term"] == self.term, text(&m["source"]));
        match text(&m["type"]) {
            "RequestVoteRequest" => {
                let candidate_log = (number(&m["lastLogTerm"]), number(&m["lastLogIndex"]));
                let up_to_date = candidate_log >= (self.term_at(self.log.len()), self.log.len());
                let grant =
                    current && (up_to_date || has_bug()) && self.voted_for.unwrap_or(from) == from;
                if grant {
                    self.voted_for = Some(from);
                    self.timer_was_reset = true;
                }
                self.send("RequestVoteResponse", from, json!({"voteGranted": grant}));
            }
            "RequestVoteResponse" if current && m["voteGranted"] == true => {
                self.votes.insert(from);
            }
            "AppendEntriesRequest" => {
                let last = if current { self.append(m) } else { None };
                let response = json!({"success": last.is_some(), "matchIndex": last.unwrap_or(0)});
                self.send("AppendEntriesResponse", from, response);
            }
            "AppendEntriesResponse" if current && self.role == "Leader" => {
                let matched = self.matched[from].max(number(&m["matchIndex"]));
                let next = self.next[from] - usize::from(m["success"] == false);
                self.matched.insert(from, matched);
                self.next.insert(from, next.max(matched + 1));
            }
            _ => {}
        }
    }

    fn handle_input(&mut self, input: &'a Value) {
        let (args, last) = (&input["args"], self.log.len());
        let (to, n) = (text(&args["j"]), number(&args["n"]));
        match (text(&input["action"]), self.role, self.next.get(to)) {
            _ if input["message"].is_object() => self.receive(&input["message"]),
            ("Timeout", "Follower" | "Candidate", _) => {
                (self.role, self.term) = ("Candidate", self.term + 1);
                (self.voted_for, self.votes) = (Some(self.id), [self.id].into());
                self.timer_was_reset = true;
            }
            ("ClientRequest", "Leader", _) => self
                .log
                .push(json!({"term": self.term, "value": args["v"]})),
            ("Restart", ..) => (self.role, self.commit) = ("Follower", 0),
            ("RequestVote", "Candidate", Some(_)) => {
                let request = json!({"lastLogIndex": last, "lastLogTerm": self.term_at(last)});
                self.send("RequestVoteRequest", to, request);
            }
            ("AppendEntries", "Leader", Some(next)) if next - 1 + n <= last => {
                let request = json!({
                    "prevLogIndex": next - 1, "prevLogTerm": self.term_at(next - 1),
                    "entries": self.log[next - 1..][..n], "leaderCommit": self.commit,
                });
                self.send("AppendEntriesRequest", to, request);
            }
            _ => {}
        }
    }

    /// Takes the actions that need no input: becoming leader and advancing the commit index.
    fn take_internal_actions(&mut self) {
        let (servers, last) = (self.next.len() + 1, self.log.len());
        if self.role == "Candidate" && 2 * self.votes.len() > servers {
            self.role = "Leader";
            self.next.values_mut().for_each(|next| *next = last + 1);
            self.matched.values_mut().for_each(|matched| *matched = 0);
        }
        for index in self.commit + 1..=last {
            let copies = 1 + self.matched.values().filter(|&&at| at >= index).count();
            if self.role == "Leader" && 2 * copies > servers && self.term_at(index) == self.term {
                self.commit = index;
            }
        }
    }
}

pub fn play(vector: &Value) -> Value {
    let (id, before) = (text(&vector["server"]), &vector["before"]);
    let peers = || items(&vector["servers"]).map(text).filter(|&j| j != id);
    let per_peer = |name: &str| peers().map(|j| (j, number(&before[name][j]))).collect();
    let mut s = Server {
        id,
        role: text(&before["role"]),
        term: number(&before["currentTerm"]),
        voted_for: before["votedFor"].as_str(),
        log: items(&before["log"]).cloned().collect(),
        commit: number(&before["commitIndex"]),
        votes: items(&before["votesGranted"]).map(text).collect(),
        next: per_peer("nextIndex"),
        matched: per_peer("matchIndex"),
        sent: vec![],
        timer_was_reset: false,
    };
    s.handle_input(&vector["input"]);
    s.take_internal_actions();
    let after = json!({
        "role": s.role, "currentTerm": s.term, "votedFor": s.voted_for, "log": s.log,
        "commitIndex": s.commit, "lastApplied": s.commit, "votesGranted": s.votes,
        "nextIndex": s.next, "matchIndex": s.matched,
    });
    json!({"after": after, "sent": s.sent, "electionTimerReset": s.timer_was_reset})
}
