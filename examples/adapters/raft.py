#!/usr/bin/env python3
"""A small Raft (elections, replication, restarts), and the adapter by which
`raft-conformance replay --adapter "python3 examples/adapters/raft.py"` drives it.

The names are those of the paper's Figure 2. What the adapter says and hears is described in
docs/Adapters.md. RAFT_BUG=NAME puts a bug in, to see it found; the names stand in BUGS.
"""

import json
import os
import sys

BUGS = {
    "VotesTwice": "a server forgets whom it voted for",
    "CommitsOldTerm": "a leader counts the replicas of entries of earlier terms (Figure 8)",
    "CutsLog": "a follower drops what follows the entries of a late AppendEntries",
}
BUG = os.environ.get("RAFT_BUG", "")
if BUG and BUG not in BUGS:
    sys.exit(f"RAFT_BUG is {BUG}, expected one of {', '.join(BUGS)}")


class Server:
    def __init__(self, name, servers):
        self.name = name
        self.peers = [other for other in servers if other != name]
        self.majority = len(servers) // 2 + 1
        # Persistent state: what a restart leaves.
        self.current_term = 0
        self.voted_for = None
        self.log = []
        self.restart()

    def restart(self):
        self.commit_index = 0
        self.last_applied = 0
        self.become_follower()

    def become_follower(self):
        self.role = "Follower"
        self.votes = set()
        self.next_index = {peer: 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}

    def term_at(self, index):
        return self.log[index - 1]["term"] if index > 0 else 0

    # Inputs. Each returns the messages that it sends.

    def timeout(self):
        self.become_follower()
        self.role = "Candidate"
        self.current_term += 1
        self.voted_for = self.name
        self.votes = {self.name}
        return self.lead_if_elected() or [self.request_vote(peer) for peer in self.peers]

    def client_request(self, command):
        self.log.append({"term": self.current_term, "value": command})
        self.advance_commit_index()
        return self.heartbeat()

    def heartbeat(self):
        return [self.append_entries(peer) for peer in self.peers]

    def receive(self, m):
        if m["term"] > self.current_term:
            self.current_term = m["term"]
            self.voted_for = None
            self.become_follower()
        handlers = {
            "RequestVoteRequest": self.handle_vote_request,
            "RequestVoteResponse": self.handle_vote_response,
            "AppendEntriesRequest": self.handle_append_request,
            "AppendEntriesResponse": self.handle_append_response,
        }
        return handlers[m["type"]](m)

    # Section 5.2: elections.

    def request_vote(self, peer):
        last = len(self.log)
        return self.message(
            "RequestVoteRequest", peer, lastLogIndex=last, lastLogTerm=self.term_at(last)
        )

    def handle_vote_request(self, m):
        mine = (self.term_at(len(self.log)), len(self.log))
        up_to_date = (m["lastLogTerm"], m["lastLogIndex"]) >= mine
        free = self.voted_for in (None, m["source"]) or BUG == "VotesTwice"
        grant = m["term"] == self.current_term and up_to_date and free
        if grant:
            self.voted_for = m["source"]
        return [self.message("RequestVoteResponse", m["source"], voteGranted=grant)]

    def handle_vote_response(self, m):
        if self.role != "Candidate" or m["term"] < self.current_term or not m["voteGranted"]:
            return []
        self.votes.add(m["source"])
        return self.lead_if_elected()

    def lead_if_elected(self):
        if len(self.votes) < self.majority:
            return []
        self.become_follower()
        self.role = "Leader"
        self.next_index = {peer: len(self.log) + 1 for peer in self.peers}
        return self.heartbeat()

    # Section 5.3: replication.

    def append_entries(self, peer):
        previous = self.next_index[peer] - 1
        return self.message(
            "AppendEntriesRequest",
            peer,
            prevLogIndex=previous,
            prevLogTerm=self.term_at(previous),
            entries=self.log[previous:],
            leaderCommit=self.commit_index,
        )

    def handle_append_request(self, m):
        previous, entries = m["prevLogIndex"], m["entries"]
        current = m["term"] == self.current_term
        if current:
            self.become_follower()
        known = previous <= len(self.log) and self.term_at(previous) == m["prevLogTerm"]
        success = current and known
        last_new = previous + len(entries)
        if success:
            mine = [entry["term"] for entry in self.log[previous:last_new]]
            if mine != [entry["term"] for entry in entries] or BUG == "CutsLog":
                self.log = self.log[:previous] + entries
            self.commit_index = max(self.commit_index, min(m["leaderCommit"], last_new))
            self.last_applied = self.commit_index
        return [
            self.message(
                "AppendEntriesResponse",
                m["source"],
                success=success,
                matchIndex=last_new if success else 0,
            )
        ]

    def handle_append_response(self, m):
        peer = m["source"]
        if self.role != "Leader" or m["term"] < self.current_term:
            return []
        if m["success"]:
            self.match_index[peer] = max(self.match_index[peer], m["matchIndex"])
            self.next_index[peer] = max(self.next_index[peer], m["matchIndex"] + 1)
            self.advance_commit_index()
            return []
        self.next_index[peer] = max(self.next_index[peer] - 1, self.match_index[peer] + 1)
        return [self.append_entries(peer)]

    # Section 5.4.2: only entries of the leader's own term are committed by counting.
    def advance_commit_index(self):
        for index in range(len(self.log), self.commit_index, -1):
            holders = 1 + sum(match >= index for match in self.match_index.values())
            own_term = self.term_at(index) == self.current_term or BUG == "CommitsOldTerm"
            if holders >= self.majority and own_term:
                self.commit_index = self.last_applied = index
                return

    def message(self, kind, dest, **fields):
        term = self.current_term
        return {"type": kind, "source": self.name, "dest": dest, "term": term, **fields}


# The adapter: from here on nothing is Raft.

DOES = ["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"]


def take(server, event):
    """One input, by its name in the specification; None for one that is not known."""
    action = event["action"]
    if "message" in event:
        return server.receive(event["message"])
    if action == "Timeout":
        return server.timeout()
    if action == "ClientRequest":
        return server.client_request(event["args"]["v"])
    if action == "AppendEntries":
        return server.heartbeat()
    if action == "Restart":
        return server.restart() or []
    return None


def state_of(server):
    return {
        "currentTerm": server.current_term,
        "votedFor": server.voted_for,
        "role": server.role,
        "log": server.log,
        "commitIndex": server.commit_index,
        "lastApplied": server.last_applied,
        "votesGranted": sorted(server.votes),
        "nextIndex": server.next_index,
        "matchIndex": server.match_index,
    }


def main():
    names, cluster = [], {}
    for line in sys.stdin:
        request = json.loads(line)
        if "event" in request:
            server = cluster[request["event"]["server"]]
            sent = take(server, request["event"])
            answer = {"state": state_of(server), "sent": sent}
            if sent is None:
                answer = {"refused": f"{request['event']['action']} is not implemented"}
        else:
            init = request.get("init", {"servers": names, "options": []})
            names = init["servers"]
            cluster = {name: Server(name, names) for name in names}
            answer = {"ready": True, "implementation": {"name": "raft.py"}, "does": DOES}
            if init["options"]:
                answer = {"refused": f"no options are implemented, not {init['options'][0]}"}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
