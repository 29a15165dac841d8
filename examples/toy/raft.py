#!/usr/bin/env python3
"""A toy Raft cluster: three servers on an in-memory network that log a trace of their steps.

    python3 raft.py > good.ndjson           # correct Raft
    python3 raft.py --bug > bad.ndjson      # omits one rule from the paper
    raft-conformance check good.ndjson bad.ndjson

Variables are named as in Figure 2 of the Raft paper, which the trace format also follows.
"""
import argparse
import json
import random

SERVERS = ["s1", "s2", "s3"]


class Server:
    def __init__(self, name, has_bug):
        self.name, self.has_bug = name, has_bug
        self.peers = [peer for peer in SERVERS if peer != name]
        self.currentTerm, self.votedFor, self.log = 0, None, []  # persistent state
        self.restart()

    def restart(self):
        self.role, self.commitIndex = "Follower", 0
        return []

    def term_at(self, index):
        return self.log[index - 1]["term"] if index > 0 else 0

    def message(self, kind, dest, **fields):
        return {"type": kind, "source": self.name, "dest": dest, "term": self.currentTerm, **fields}

    # Input handlers. Each returns the list of messages to send.

    def timeout(self):
        self.currentTerm += 1
        self.role, self.votedFor, self.votes = "Candidate", self.name, {self.name}
        last = {"lastLogIndex": len(self.log), "lastLogTerm": self.term_at(len(self.log))}
        return [self.message("RequestVoteRequest", peer, **last) for peer in self.peers]

    def client_request(self, command):
        self.log.append({"term": self.currentTerm, "value": command})
        return []

    def append_entries(self):
        return [self.message("AppendEntriesRequest", peer, prevLogIndex=next - 1,
                             prevLogTerm=self.term_at(next - 1), entries=self.log[next - 1:],
                             leaderCommit=self.commitIndex)
                for peer, next in self.nextIndex.items()]

    def receive(self, m):
        if m["term"] > self.currentTerm:
            self.currentTerm, self.votedFor, self.role = m["term"], None, "Follower"
        return getattr(self, m["type"])(m, m["term"] == self.currentTerm)

    def RequestVoteRequest(self, m, is_current):
        last = (self.term_at(len(self.log)), len(self.log))
        grant = (is_current and (m["lastLogTerm"], m["lastLogIndex"]) >= last
                 and self.votedFor in (None, m["source"]))
        if grant:
            self.votedFor = m["source"]
        return [self.message("RequestVoteResponse", m["source"], voteGranted=grant)]

    def RequestVoteResponse(self, m, is_current):
        if is_current and m["voteGranted"] and self.role == "Candidate":
            self.votes.add(m["source"])
            if len(self.votes) > len(SERVERS) / 2:
                self.role = "Leader"
                self.nextIndex = {peer: len(self.log) + 1 for peer in self.peers}
                self.matchIndex = {peer: 0 for peer in self.peers}
        return []

    def AppendEntriesRequest(self, m, is_current):
        before, entries, match = m["prevLogIndex"], m["entries"], 0
        if is_current:
            self.role = "Follower"
        success = (is_current and before <= len(self.log)
                   and self.term_at(before) == m["prevLogTerm"])
        if success:
            match = before + len(entries)
            for k, entry in enumerate(entries, before):
                if k == len(self.log) or self.log[k] != entry:
                    self.log = self.log[:k] + [entry]
            self.commitIndex = max(self.commitIndex, min(m["leaderCommit"], match))
        return [self.message("AppendEntriesResponse", m["source"], success=success,
                             matchIndex=match)]

    def AppendEntriesResponse(self, m, is_current):
        peer = m["source"]
        if is_current and self.role == "Leader":
            if not m["success"]:
                self.nextIndex[peer] -= 1
            self.matchIndex[peer] = max(self.matchIndex[peer], m["matchIndex"])
            self.nextIndex[peer] = max(self.nextIndex[peer], self.matchIndex[peer] + 1)
            replicated = sorted([len(self.log), *self.matchIndex.values()])[len(SERVERS) // 2]
            # Only an entry from the current term may be committed by counting replicas (§5.4.2).
            if replicated > self.commitIndex and (
                    self.has_bug or self.term_at(replicated) == self.currentTerm):
                self.commitIndex = replicated
        return []


def log(server, action, sent, **details):
    """Writes one trace line. Call this after each step, before sending the step's messages."""
    state = {"currentTerm": server.currentTerm, "votedFor": server.votedFor, "role": server.role,
             "logLength": len(server.log), "commitIndex": server.commitIndex}
    line = {"server": server.name, "action": action, **details, "state": state, "sent": sent}
    print(json.dumps(line))


def run(steps, seed, has_bug):
    """Runs random steps with message loss, message reordering, timeouts, and crashes."""
    rng = random.Random(seed)
    servers = {name: Server(name, has_bug) for name in SERVERS}
    network = []
    print(json.dumps({"format": "raft-trace", "version": 1, "servers": SERVERS}))
    for step in range(steps):
        server, roll = servers[rng.choice(SERVERS)], rng.random()
        if network and roll < 0.6:
            m = network.pop(rng.randrange(len(network)))
            if roll < 0.03:
                continue  # the message is lost
            server, action, details = servers[m["dest"]], "Handle" + m["type"], {"message": m}
            sent = server.receive(m)
        elif server.role == "Leader" and roll < 0.7:
            action, details = "ClientRequest", {"args": {"v": f"x = {step}"}}
            sent = server.client_request(f"x = {step}")
        elif server.role == "Leader" and roll < 0.98:
            action, details, sent = "AppendEntries", {}, server.append_entries()
        elif server.role != "Leader" and roll > 0.97:
            action, details, sent = "Timeout", {}, server.timeout()
        elif roll > 0.96:
            action, details, sent = "Restart", {}, server.restart()
        else:
            continue
        log(server, action, sent, **details)
        network += sent


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Run a toy Raft cluster and print its trace.")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--steps", type=int, default=1000)
    parser.add_argument("--bug", action="store_true", help="omit one rule from the Raft paper")
    args = parser.parse_args()
    run(args.steps, args.seed, args.bug)
