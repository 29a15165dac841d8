#!/usr/bin/env python3
"""A small Raft implementation (leader election, log replication, and restarts) with an adapter for
the protocol in docs/reference/adapter-protocol.md. Test it with:

    raft-conformance fuzz --adapter "python3 examples/adapters/raft.py"

Variable names follow Figure 2 of the Raft paper. Set RAFT_BUG to a name from BUGS to inject that
bug and see how it is reported.
"""

import json
import os
import sys

BUGS = {
    "VotesTwice": "a server votes for several candidates in one term",
    "CommitsOldTerm": "a leader commits entries from earlier terms by counting replicas (Figure 8)",
    "CutsLog": "a delayed AppendEntries request truncates later entries in a follower's log",
    "FailsOnStepDown": "a deposed leader tells its clients that their commands have failed",
    "ForgetsClients": "a deposed leader never answers its waiting clients",
    "SharesResponse": "every client of a batch gets the response to its last command",
}
BUG = os.environ.get("RAFT_BUG", "")
if BUG and BUG not in BUGS:
    sys.exit(f"RAFT_BUG is {BUG}, expected one of {', '.join(BUGS)}")


class Server:
    def __init__(self, name, servers):
        self.name = name
        self.peers = [other for other in servers if other != name]
        self.majority = len(servers) // 2 + 1
        # Persistent state, which survives a restart.
        self.current_term = 0
        self.voted_for = None
        self.log = []
        self.restart()
        self.results = {}

    def restart(self):
        self.commit_index = 0
        self.last_applied = 0
        self.register = None  # The state machine, which holds the last command.
        self.waiting = {}  # The commands whose clients wait for a result, by index.
        self.become_follower()
        self.reset_election_timer()

    def reset_election_timer(self):
        """Stands in for choosing a new random deadline. The adapter reports and clears the flag."""
        self.timer_was_reset = True

    def become_follower(self):
        self.role = "Follower"
        self.votes = set()
        self.next_index = {peer: 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}

    def term_at(self, index):
        return self.log[index - 1]["term"] if index > 0 else 0

    # Input handlers. Each returns the list of messages to send.

    def timeout(self):
        self.become_follower()
        self.role = "Candidate"
        self.current_term += 1
        self.voted_for = self.name
        self.votes = {self.name}
        self.reset_election_timer()
        return self.lead_if_elected() or [self.request_vote(peer) for peer in self.peers]

    def client_request(self, command):
        self.log.append({"term": self.current_term, "value": command})
        self.waiting[len(self.log)] = command
        self.advance_commit_index()
        return self.heartbeat()

    def heartbeat(self):
        return [self.append_entries(peer) for peer in self.peers]

    def receive(self, m):
        if m["term"] > self.current_term:
            if self.role == "Leader":
                self.reset_election_timer()
                self.dismiss_clients()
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

    # Leader election (§5.2).

    def request_vote(self, peer):
        last = len(self.log)
        return self.message(
            "RequestVoteRequest", peer, lastLogIndex=last, lastLogTerm=self.term_at(last)
        )

    def handle_vote_request(self, m):
        local = (self.term_at(len(self.log)), len(self.log))
        up_to_date = (m["lastLogTerm"], m["lastLogIndex"]) >= local
        can_vote = self.voted_for in (None, m["source"]) or BUG == "VotesTwice"
        grant = m["term"] == self.current_term and up_to_date and can_vote
        if grant:
            self.voted_for = m["source"]
            self.reset_election_timer()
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

    # Log replication (§5.3).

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
            self.reset_election_timer()
        log_matches = previous <= len(self.log) and self.term_at(previous) == m["prevLogTerm"]
        success = current and log_matches
        last_new = previous + len(entries)
        if success:
            if BUG == "CutsLog":
                self.log = self.log[:previous]
            for k, entry in enumerate(entries, previous):
                if k == len(self.log) or self.log[k]["term"] != entry["term"]:
                    self.log = self.log[:k] + [entry]
            self.commit_index = max(self.commit_index, min(m["leaderCommit"], last_new))
            self.apply()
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

    # A leader commits by counting replicas only for entries from its current term (§5.4.2).
    def advance_commit_index(self):
        for index in range(len(self.log), self.commit_index, -1):
            replicas = 1 + sum(match >= index for match in self.match_index.values())
            own_term = self.term_at(index) == self.current_term or BUG == "CommitsOldTerm"
            if replicas >= self.majority and own_term:
                self.commit_index = index
                self.apply()
                return

    # Clients (§8). Each command replaces the contents of the register, and returns the old ones.

    def apply(self):
        for entry in self.log[self.last_applied : self.commit_index]:
            self.last_applied += 1
            value, self.register = self.register, entry["value"]
            if BUG == "SharesResponse":
                value = self.log[self.commit_index - 2]["value"] if self.commit_index > 1 else None
            if self.last_applied in self.waiting:
                command = self.waiting.pop(self.last_applied)
                self.respond("succeeded", {"command": command, "value": value})

    def dismiss_clients(self):
        """A deposed leader cannot tell whether its successor will commit the waiting commands."""
        if BUG != "ForgetsClients":
            for command in self.waiting.values():
                self.respond("failed" if BUG == "FailsOnStepDown" else "unknown", command)
        self.waiting = {}

    def respond(self, outcome, result):
        """Stands in for responding to a client. The adapter reports and clears the results."""
        self.results.setdefault(outcome, []).append(result)

    def message(self, kind, dest, **fields):
        term = self.current_term
        return {"type": kind, "source": self.name, "dest": dest, "term": term, **fields}


# The adapter. The rest of this file connects the implementation to `raft-conformance fuzz`.

DOES = ["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"]


def handle_event(server, event):
    """Runs an event on a server. Returns the sent messages, or None if the event is unsupported."""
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
            server.timer_was_reset, server.results = False, {}
            sent = handle_event(server, request["event"])
            response = {
                "state": state_of(server),
                "sent": sent,
                "executed": server.register,
                "electionTimerReset": server.timer_was_reset,
            }
            if server.results:
                response["results"] = server.results
            if sent is None:
                response = {"refused": f"{request['event']['action']} is not implemented"}
        else:
            init = request.get("init", {"servers": names, "options": []})
            names = init["servers"]
            cluster = {name: Server(name, names) for name in names}
            response = {"ready": True, "implementation": {"name": "raft.py"}, "does": DOES, "can": ["answers"]}
            if init["options"]:
                response = {"refused": f"{init['options'][0]} is not implemented"}
        print(json.dumps(response), flush=True)


if __name__ == "__main__":
    main()
