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
        self.traced_log = []  # a copy of the log as of the last trace line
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
             "commitIndex": server.commitIndex,
             "lastLogIndex": len(server.log), "lastLogTerm": server.term_at(len(server.log))}
    if server.role == "Leader":
        state["matchIndex"] = server.matchIndex
    if server.log != server.traced_log:
        kept = common_prefix_length(server.log, server.traced_log)
        state["logTail"] = {"from": kept + 1, "entries": server.log[kept:]}
        server.traced_log = list(server.log)
    line = {"server": server.name, "action": action, **details, "state": state, "sent": sent}
    print(json.dumps(line))


def common_prefix_length(a, b):
    return next((k for k, (x, y) in enumerate(zip(a, b)) if x != y), min(len(a), len(b)))


# #region random_test
def random_test(servers, rng, steps):
    network, isolated = [], None

    def finish(server, action, sent, **details):
        log(server, action, sent, **details)
        network.extend(m for m in sent if isolated not in (m["source"], m["dest"]))

    weights = {"deliver": 60, "heartbeat": 18, "propose": 12, "timeout": 4, "crash": 3, "isolate": 2}
    for step, event in enumerate(rng.choices(list(weights), weights.values(), k=steps)):
        server = servers[rng.choice(SERVERS)]
        if event == "deliver" and network:
            m = rng.choice(network)  # in any order
            if rng.random() < 0.8:  # otherwise, it arrives again later
                network.remove(m)
            server = servers[m["dest"]]
            finish(server, "Handle" + m["type"], server.receive(m), message=m)
        elif event == "heartbeat" and server.role == "Leader":
            finish(server, "AppendEntries", server.append_entries())
        elif event == "propose" and server.role == "Leader":
            command = f"x = {step}"
            finish(server, "ClientRequest", server.client_request(command), args={"v": command})
        elif event == "timeout" and server.role != "Leader":
            finish(server, "Timeout", server.timeout())
        elif event == "crash":
            finish(server, "Restart", server.restart())
        elif event == "isolate":
            isolated = rng.choice([server.name, None])
# #endregion


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Run a toy Raft cluster and print its trace.")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--steps", type=int, default=3000)
    parser.add_argument("--bug", action="store_true", help="omit one rule from the Raft paper")
    args = parser.parse_args()
    print(json.dumps({"format": "raft-trace", "version": 1, "servers": SERVERS,
                      "complete": ["steps", "received", "changes"]}))
    cluster = {name: Server(name, args.bug) for name in SERVERS}
    random_test(cluster, random.Random(args.seed), args.steps)
