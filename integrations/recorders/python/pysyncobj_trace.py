"""Records PySyncObj servers for `raft-conformance check`.

Call `record()` before creating the first SyncObj. See docs/check/libraries.md.

A PySyncObj log starts with a dummy entry at index 1 with term 0, which every server treats as
committed and applied. In the Raft paper, the log starts out empty. This module therefore maps
the dummy entry to index 0 and subtracts 1 from every other index.

Names that start with `raw` hold values in PySyncObj's own format.
"""

import json
import os
import pickle
from collections import deque
from functools import lru_cache, wraps
from weakref import WeakKeyDictionary

from pysyncobj import SyncObj
from pysyncobj.version import VERSION

import raft_trace

ROLES = ("Follower", "Candidate", "Leader")
NO_OP, MEMBERSHIP = 1, 2

# Maps the (index, term) of a membership change to the resulting voters. The entry itself
# names only the server that joins or leaves.
voters_after = {}

# The message types that have an equivalent in Raft. The others forward client commands.
RAFT_MESSAGE_TYPES = ("request_vote", "response_vote", "append_entries", "next_node_idx", "timeout_now")


def private(server, name):
    """Returns a private (name-mangled) attribute of a SyncObj."""
    return getattr(server, "_SyncObj__" + name)


def index_of(raw_index):
    """Converts a PySyncObj log index to a trace index."""
    return max(raw_index - 1, 0)


@lru_cache(10_000)
def command_string(command):
    """Returns a string that identifies a command and is identical on every server."""
    try:
        return json.dumps(pickle.loads(command[1:]))
    except (TypeError, ValueError):  # JSON has no sets, bytes or circular references
        return command.hex()


def entry_of(raw):
    """Converts a PySyncObj log entry to the trace format."""
    command, index, term = raw
    if command[0] == MEMBERSHIP:
        voters = voters_after.get((index, term))
        return {"term": term} | ({"configuration": {"voters": voters, "learners": []}} if voters else {})
    return {"term": term, "value": None if command[0] == NO_OP else command_string(command)}


def voters_of(server):
    """Returns the sorted IDs in a server's configuration, always including the server itself."""
    return sorted(node.id for node in (server.otherNodes | {server.selfNode}))


def snapshot_of(server):
    """Returns the last index and term of a server's dump, or zeros if it has none.

    A compacted log starts with the last two entries that the dump covers.
    """
    log = private(server, "raftLog")
    has_dump = log[0][1] > 1 or (len(log) > 1 and os.path.isfile(server.conf.fullDumpFile or ""))
    _, index, term = log[1 if has_dump else 0]
    return {"lastIncludedIndex": index_of(index), "lastIncludedTerm": term}


def state_of(server):
    """Returns a server's state in the trace format, excluding its log."""
    role = ROLES[private(server, "raftState")]
    snapshot = snapshot_of(server)
    state = {
        "currentTerm": private(server, "raftCurrentTerm"),
        "votedFor": private(server, "votedForNodeId"),
        "role": role,
        # Loading a dump does not raise the library's commit index.
        "commitIndex": max(index_of(private(server, "raftCommitIndex")), snapshot["lastIncludedIndex"]),
        "lastApplied": index_of(private(server, "raftLastApplied")),
    }
    if snapshot["lastIncludedIndex"] > 0 or server.conf.fullDumpFile:
        state["snapshot"] = snapshot
    if role == "Leader":
        state["nextIndex"] = peer_indexes(server, private(server, "raftNextIndex"))
        state["matchIndex"] = peer_indexes(server, private(server, "raftMatchIndex"))
    return state


def entries_from(server, raw_index):
    """Returns the raw entries from an index through the end of a server's log."""
    log = private(server, "raftLog")
    return log[max(raw_index - log[0][1], 0) :]


def peer_indexes(server, raw):
    """Converts nextIndex or matchIndex to the trace format, omitting read-only nodes."""
    peers = server.otherNodes
    return {node.id: index_of(index) for node, index in raw.items() if node in peers}


def entries_in(raw, server):
    """Returns the entries of an append_entries request.

    An entry that is too large for one message is sent in fragments, so it is read from the
    server's log instead.
    """
    return raw["entries"] if "entries" in raw else entries_from(server, (raw["prevLogIdx"] or 0) + 1)[:1]


def message_of(raw, source, dest, server):
    """Converts a message that `server` sends or receives. Returns None if Raft has no equivalent."""
    kind = raw["type"]
    acknowledges_fragment = kind == "next_node_idx" and not raw["success"] and not raw["reset"]
    if kind not in RAFT_MESSAGE_TYPES or raw.get("transmission") in ("start", "process") or acknowledges_fragment:
        return None
    is_sender = source == server.selfNode.id
    envelope = {"source": source, "dest": dest}
    if "term" in raw or is_sender:
        envelope["term"] = raw.get("term", private(server, "raftCurrentTerm"))
    if "serialized" in raw:
        # A snapshot in the specification has two chunks. The library ends a dump with an empty
        # chunk, which becomes the second one. Every other chunk becomes the first one.
        done = bool(raw["serialized"] and raw["serialized"][2])
        snapshot = snapshot_of(server) if is_sender else {}
        return {"type": "InstallSnapshotRequest", **envelope, **snapshot, "offset": int(done), "done": done}
    if kind == "request_vote":
        return {
            "type": "RequestVoteRequest",
            **envelope,
            "lastLogIndex": index_of(raw["last_log_index"]),
            "lastLogTerm": raw["last_log_term"],
        }
    if kind == "timeout_now":
        return {"type": "TimeoutNowRequest", **envelope}
    if kind == "response_vote":
        return {"type": "RequestVoteResponse", **envelope, "voteGranted": True}
    if kind == "append_entries":
        # If nextIndex is past the end of the leader's log, the request has no previous index or
        # term.
        is_past_end = raw["prevLogIdx"] is None
        before = {
            "prevLogIndex": index_of(raw["prevLogIdx"] or 0),
            "prevLogTerm": raw["prevLogTerm"],
        }
        return {
            "type": "AppendEntriesRequest",
            **envelope,
            **({} if is_past_end else before),
            "entries": [entry_of(entry) for entry in entries_in(raw, server)],
            "leaderCommit": index_of(raw["commit_index"]),
        }
    return {
        "type": "AppendEntriesResponse",
        **envelope,
        "success": raw["success"],
        "matchIndex": index_of(raw["next_node_idx"] - 1) if raw["success"] else 0,
    }


class Recorder:
    """Records the steps of one SyncObj, one trace line per step."""

    def __init__(self, server, joining):
        self.id = server.selfNode.id
        self.is_joining = self.id in joining
        self.sent = []
        self.is_receiving = False
        self.timeout_now = None  # a TimeoutNow request that will trigger the next election
        self.state = state_of(server)
        self.next_index = 2  # PySyncObj's index of the next entry to record
        servers = sorted({*joining, *voters_of(server)})
        voters = [i for i in servers if i not in joining]
        self.trace = raft_trace.Recorder(self.id, servers, **HEADER, initialVoters=voters)
        self.outbox = deque()
        self.send = private(server, "transport").send

        def hold(node, raw):
            message = message_of(raw, self.id, node.id, server)
            if message and node not in server.readonlyNodes:
                self.sent.append(message)
            self.outbox.append((node, raw))
            return True

        private(server, "transport").send = hold
        if self.trace.restarted:
            self.record_line(server, action="Restart")

    def close(self, server):
        """Closes the trace file, and lets the server send its messages directly again."""
        private(server, "transport").send = self.send
        self.trace.close()

    def is_known_voter(self, server):
        """Returns True if the server's role or log shows that it is a voter.

        The library always counts the server itself, so its voters are wrong until the server has
        received the entry that adds it.
        """
        log = private(server, "raftLog")[:]
        changes = (change_of(command) for command, _, _ in reversed(log) if command[0] == MEMBERSHIP)
        latest = next((kind for kind, name in changes if name == self.id), None)
        if latest:
            return latest == "add"
        return self.state["role"] != "Follower" or (log[0][1] == 1 and not self.is_joining)

    def release(self):
        """Sends the messages that were held back until their steps had been recorded."""
        while self.outbox:
            self.send(*self.outbox.popleft())

    def record_pending(self, server):
        """Records the step that the server has taken on its own since the last line, if any."""
        before, after = self.state, state_of(server)
        new = entries_from(server, self.next_index)
        is_new_term = after["currentTerm"] > before["currentTerm"]
        if is_new_term and self.timeout_now is not None:
            self.record_line(server, action="HandleTimeoutNowRequest", message=self.timeout_now)
        elif is_new_term:
            self.record_line(server, action="Timeout")
        elif before["role"] == "Leader" != after["role"]:
            self.record_line(server, action="QuorumContactLapsed")
        elif new:
            self.record_append(server, new)
        elif after.get("snapshot") != before.get("snapshot"):
            self.record_line(server, action="TakeSnapshot")
        elif self.sent and self.sent[0]["type"] == "TimeoutNowRequest":
            # The leader keeps no state for the transfer, so the transfer ends in the same step.
            actions = ["TransferLeadership", "TimeoutNow", "AbortTransfer"]
            self.record_line(server, actions=actions, args={"j": self.sent[0]["dest"]})
        elif self.sent:
            self.record_line(server, action=self.sent[0]["type"].removesuffix("Request"))
        elif after["role"] == "Leader" and after["commitIndex"] > before["commitIndex"]:
            self.record_line(server, action="AdvanceCommitIndex")

    def record_append(self, server, new):
        """Records that a leader appended entries.

        If the entries include a membership change, each entry is recorded as a separate step.
        """
        save_changes(server, new)
        if any(entry[0][0] == MEMBERSHIP for entry in new):
            # A tick advances commitIndex before it appends entries, so the commit used the old
            # voters and must be recorded before the change.
            now = state_of(server)
            committed = max(now["commitIndex"], now["lastApplied"])
            for entry in new[:-1]:
                tail = {"from": index_of(entry[1]), "entries": [entry_of(entry)]}
                self.trace.record(**action_for(entry), state={"logTail": tail, "commitIndex": committed}, sent=[])
                self.next_index += 1
        self.record_line(server, **action_for(new[-1]))

    def record_line(self, server, **line):
        """Writes a trace line, adding the messages sent and the server's current state."""
        self.state, self.timeout_now = state_of(server), None
        log = private(server, "raftLog")
        last = log[-1][1]
        first = max(min(self.next_index, last + 1), snapshot_of(server)["lastIncludedIndex"] + 2)
        entries = entries_from(server, first)
        if server.conf.dynamicMembershipChange and self.is_known_voter(server):
            save_changes(server, entries)
            self.state["configuration"] = {"voters": voters_of(server)}
        if server.conf.dynamicMembershipChange and "matchIndex" in self.state:
            # The library resets the matchIndex of a server that rejoins, which `check` cannot infer.
            self.state["matchIndex"] = {j: index for j, index in self.state["matchIndex"].items() if index > 0}
        end = {"lastLogIndex": index_of(last), "lastLogTerm": log[-1][2]}
        tail = {"from": index_of(first), "entries": [entry_of(entry) for entry in entries]}
        state = self.state | end | ({"logTail": tail} if entries or last + 1 < self.next_index else {})
        if line.get("action") == "Restart":
            state["snapshot"] = snapshot_of(server)  # needed to reconstruct the steps that a kill lost
        # PySyncObj ignores some requests that the paper rejects. Omitting `sent` lets the checker
        # assume that the rejection was sent and lost.
        has_no_response = line.get("message", {}).get("type", "").endswith("Request") and not self.sent
        sent = {} if has_no_response else {"sent": self.sent}
        self.trace.record(**line, state=state, **sent)
        self.trace.flush()
        self.next_index, self.sent = last + 1, []

    def receive(self, server, node, raw, handle):
        """Passes a message to the server by calling `handle`, and records the resulting step."""
        self.record_pending(server)
        before = state_of(server)
        self.is_receiving = True
        handle(server, node, raw)
        self.is_receiving = False
        is_stale = raw.get("term", before["currentTerm"]) < before["currentTerm"]
        if node in server.readonlyNodes or (is_stale and state_of(server) == before):
            return
        if raw.get("prevLogIdx") and self.sent and self.sent[-1].get("success"):
            self.next_index = min(self.next_index, raw["prevLogIdx"] + 1)
        message = message_of(raw, node.id, self.id, server)
        if raw["type"] == "timeout_now":
            self.timeout_now = message  # the election starts on the next tick
        elif message:
            self.record_line(server, action="Handle" + message["type"], message=message)


def change_of(command):
    """Returns the kind of a membership change, "add" or "rem", and the ID of the server."""
    return pickle.loads(command[1:])[:2]


def save_changes(server, entries):
    """Saves the resulting voters of each membership change in `entries`, a suffix of the log.

    The voters are computed by undoing the changes, starting from the server's current
    configuration.
    """
    voters = set(voters_of(server))
    changes = [entry for entry in reversed(entries) if entry[0][0] == MEMBERSHIP]
    for command, index, term in changes:
        voters_after.setdefault((index, term), sorted(voters))
        kind, name = change_of(command)
        (voters.discard if kind == "add" else voters.add)(name)


def action_for(raw):
    """Returns the action that appended an entry. Only a membership change has an argument."""
    command = raw[0]
    if command[0] != MEMBERSHIP:
        return {"action": "ClientRequest"}
    kind, name = change_of(command)
    return {"action": "AddServer" if kind == "add" else "RemoveServer", "args": {"j": name}}


HEADER = {
    "implementation": {"name": "pysyncobj", "version": VERSION},
    "network": "ordered",
    "logMayLoseTail": True,
    "membership": "on-append",
    "complete": ["steps", "received"],
}

recorders = WeakKeyDictionary()
original_methods = {}


def record(joining=()):
    """Patches SyncObj so that every server created afterward writes a trace.

    Does nothing unless the RAFT_TRACE environment variable names a directory.

    Args:
        joining: The IDs of the servers that are added to the cluster later.
    """
    if not os.environ.get("RAFT_TRACE"):
        return

    def patch(name, around):
        original = original_methods.setdefault(name, getattr(SyncObj, name))
        setattr(SyncObj, name, wraps(original)(lambda self, *args: around(original, self, *args)))

    def start(original, server):
        """Starts recording in the first tick, after the server has loaded its dump."""
        if server not in recorders and server.selfNode is not None and not private(server, "needLoadDumpFile"):
            recorders[server] = Recorder(server, joining)
        return original(server)

    def tick(original, server, *args):
        if server in recorders:
            recorders[server].record_pending(server)  # record steps that other threads triggered
        original(server, *args)
        if server in recorders:
            recorders[server].record_pending(server)
            recorders[server].release()

    def receive(original, server, node, message):
        if server in recorders:
            recorders[server].receive(server, node, message, original)
            recorders[server].release()
        else:
            original(server, node, message)

    def as_separate_step(original, server):
        """Records any pending step first, so that the call becomes a separate step."""
        if server in recorders and not recorders[server].is_receiving:
            recorders[server].record_pending(server)
        original(server)

    patch("_onTick", tick)
    patch("_SyncObj__onMessageReceived", receive)
    for name in ("_checkCommandsToApply", "_SyncObj__tryLogCompaction"):
        patch(name, as_separate_step)
    # A tick calls one of these methods before it starts an election or applies an entry.
    for name in ("_SyncObj__connectedToAnyone", "_SyncObj__applyLogEntries"):
        patch(name, start)


def stop():
    """Closes the traces of all servers and undoes `record`. Call it while no server is in a tick."""
    for name, original in original_methods.items():
        setattr(SyncObj, name, original)
    for server, recorder in recorders.items():
        recorder.close(server)
    recorders.clear()
