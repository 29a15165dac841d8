"""Connects raft.py to the adapter protocol. Run it with: python3 adapter.py [--list-bugs]"""

import json
import sys

import bugs
from model import (AppendArgs, AppendReply, Checksum, Entry, MemoryStorage, Snapshot,
                   SnapshotArgs, SnapshotReply, VoteArgs, VoteReply)
from raft import CANDIDATE, LEADER, NotLeader, Raft

OPTIONS = ["ConflictHint", "LeaderNoOp", "Compaction"]
DOES = ["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote",
        "AppendEntries", "InstallSnapshot"]
TIMER_NAMES = {"on_election_timeout": "election", "on_heartbeat": "heartbeat"}
MAX_BATCH = 2  # Small, so that short runs split a log into several requests.


class Crash(Exception):
    pass


class Timer:
    def __init__(self, pending, callback):
        self.pending = pending
        self.callback = callback
        self.name = TIMER_NAMES[callback.__name__]
        pending.append(self)

    def cancel(self):
        if self in self.pending:
            self.pending.remove(self)


def encode_entries(entries):
    return [{"term": e.term, "value": e.command} for e in entries]


def encode_request(args):
    if isinstance(args, VoteArgs):
        return {"type": "RequestVoteRequest", "lastLogIndex": args.last_index,
                "lastLogTerm": args.last_term}
    if isinstance(args, AppendArgs):
        return {"type": "AppendEntriesRequest", "prevLogIndex": args.prev_index,
                "prevLogTerm": args.prev_term, "entries": encode_entries(args.entries),
                "leaderCommit": args.commit}
    return {"type": "InstallSnapshotRequest", "lastIncludedIndex": args.snapshot.index,
            "lastIncludedTerm": args.snapshot.term, "done": True}


def encode_reply(args, reply):
    if isinstance(reply, VoteReply):
        return {"type": "RequestVoteResponse", "voteGranted": reply.granted}
    if isinstance(reply, AppendReply):
        return {"type": "AppendEntriesResponse", "success": reply.ok,
                "matchIndex": args.prev_index + len(args.entries) if reply.ok else 0,
                "conflictTerm": reply.conflict_term, "conflictIndex": reply.conflict_index}
    return {"type": "InstallSnapshotResponse", "lastIncludedIndex": args.snapshot.index,
            "done": reply.term == args.term}


def decode(m):
    kind, term, source = m["type"], m["term"], m["source"]
    if kind == "RequestVoteRequest":
        return VoteArgs(term, source, m["lastLogIndex"], m["lastLogTerm"])
    if kind == "RequestVoteResponse":
        return VoteReply(term, m["voteGranted"])
    if kind == "AppendEntriesRequest":
        entries = [Entry(e["term"], e["value"]) for e in m["entries"]]
        return AppendArgs(term, source, m["prevLogIndex"], m["prevLogTerm"], entries,
                          m["leaderCommit"])
    if kind == "AppendEntriesResponse":
        return AppendReply(term, m["success"], m["conflictTerm"], m["conflictIndex"])
    if kind == "InstallSnapshotRequest":
        snapshot = Snapshot(m["lastIncludedIndex"], m["lastIncludedTerm"], m["note"]["data"])
        return SnapshotArgs(term, source, snapshot)
    return SnapshotReply(term)


class Host:
    """One server, for which this object is the clock and the transport."""

    def __init__(self, me, cluster):
        self.me = me
        self.cluster = cluster
        self.storage = MemoryStorage(self.count_effect)
        self.last_call = 0
        self.sent = []
        self.timer_was_reset = False
        self.boot()

    def boot(self):
        self.crash_after = None
        self.timers = []
        self.calls = {}
        self.raft = Raft(self.me, self.cluster, self, self, self.storage, Checksum(), MAX_BATCH)

    def count_effect(self):
        if self.crash_after is not None:
            self.crash_after -= 1
            if self.crash_after == 0:
                raise Crash()

    def call_later(self, _delay, callback):
        timer = Timer(self.timers, callback)
        self.timer_was_reset |= timer.name == "election"
        return timer

    def call(self, peer, args, callback):
        self.last_call += 1
        self.calls[self.last_call] = callback
        note = {"call": self.last_call}
        if isinstance(args, SnapshotArgs):
            note["data"] = args.snapshot.data
        self.send(encode_request(args), peer, args.term, note)

    def send(self, message, dest, term, note):
        message.update(source=self.me, dest=dest, term=term, note=note)
        self.sent.append(message)
        self.count_effect()

    def fire(self, name):
        for timer in self.timers:
            if timer.name == name:
                timer.cancel()
                timer.callback()
                return None
        return {"refused": f"no {name} timer is pending"}

    def deliver(self, message):
        body, call = decode(message), message["note"]["call"]
        if message["type"].endswith("Request"):
            self.raft.handle(body, lambda reply: self.send(
                encode_reply(body, reply), message["source"], reply.term, {"call": call}))
        elif call in self.calls:
            self.calls.pop(call)(body)
        else:
            return {"lost": "no call is waiting for this reply"}
        return None

    def dispatch(self, event):
        """Returns a response only if the server took no step."""
        action = event["action"]
        if action.startswith("Handle"):
            return self.deliver(event["message"])
        if action == "Timeout":
            return self.fire("election")
        if action in ("AppendEntries", "InstallSnapshot"):
            return self.fire("heartbeat")
        if action == "Restart":
            return self.boot()
        if action == "TakeSnapshot":
            return None if self.raft.compact() else {"refused": "nothing to compact"}
        if action == "ClientRequest":
            try:
                self.raft.submit(event["args"]["v"])
            except NotLeader:
                return {"refused": "not the leader"}
            return None
        return {"refused": f"unsupported action {action}"}

    def step(self, event):
        self.sent = []
        self.timer_was_reset = False
        self.crash_after = event.get("crash")
        response = None
        try:
            if self.crash_after != 0:
                response = self.dispatch(event)
        except Crash:
            pass
        if "crash" in event and not (response and "refused" in response):
            self.boot()
            return self.report()
        return response or self.report()

    def report(self):
        raft = self.raft
        state = {
            "currentTerm": raft.term, "votedFor": raft.voted_for, "role": raft.role.capitalize(),
            "log": encode_entries(raft.log), "commitIndex": raft.commit_index,
            "lastApplied": raft.last_applied,
            "snapshot": {"lastIncludedIndex": raft.snapshot.index,
                         "lastIncludedTerm": raft.snapshot.term},
        }
        if raft.role == CANDIDATE:
            state["votesGranted"] = sorted(raft.votes)
        if raft.role == LEADER:
            state.update(nextIndex=raft.next_index, matchIndex=raft.match_index)
        return {"state": state, "sent": self.sent, "digest": f"{raft.machine.crc:08x}",
                "executed": raft.machine.last, "timers": sorted({t.name for t in self.timers}),
                "electionTimerReset": self.timer_was_reset}


def create(init):
    servers = init["servers"]
    unsupported = [o for o in init.get("options", []) if o not in OPTIONS]
    if unsupported:
        return {}, {"refused": "unsupported options: " + ", ".join(unsupported)}
    if set(init.get("initialVoters", servers)) != set(servers):
        return {}, {"refused": "every server must be a voter"}
    return {s: Host(s, servers) for s in servers}, {
        "ready": True, "implementation": {"name": "fuzz-python"}, "does": DOES,
        "options": OPTIONS, "can": ["crash"]}


def main():
    if "--list-bugs" in sys.argv:
        for name, description in bugs.BUGS.items():
            print(f"{name}\t{description}")
        return
    if bugs.ACTIVE and bugs.ACTIVE not in bugs.BUGS:
        sys.exit(f"unknown RAFT_BUG: {bugs.ACTIVE}")
    init, hosts = None, {}
    for line in sys.stdin:
        request = json.loads(line)
        if "event" in request:
            response = hosts[request["event"]["server"]].step(request["event"])
        else:
            init = request.get("init", init)
            hosts, response = create(init)
        sys.stdout.write(json.dumps(response) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
