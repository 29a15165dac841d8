"""Records the servers of pysyncobj for `raft-conformance check`: docs/RecorderPySyncObj.md.

The log of pysyncobj begins with an entry of term 0 at index 1, the same on every server, committed and applied from the
start. The paper's log begins empty. So that entry is taken for what comes before the first, at index 0, and every other
index is one less here.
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

# The voters behind each entry that changes them, and behind each snapshot, by index and term. Such
# an entry itself tells only who joins or leaves.
voters_behind = {}

# The messages that the paper knows; the others pass on commands of clients.
KNOWN = ("request_vote", "response_vote", "append_entries", "next_node_idx", "timeout_now")

# Up to 0.3.11 the answer to a request with entries names the last of them, the answer to one
# without names the index after it, and the leader takes both for the latter: its matchIndex stays
# one behind. What is sent is told as it is meant, and that matchIndex is left out.
ANSWERS_WITH_LAST = tuple(int(part) for part in VERSION.split(".")) < (0, 3, 12)


def private(server, name):
    """A private attribute of a SyncObj."""
    return getattr(server, "_SyncObj__" + name)


def index_of(theirs):
    return max(theirs - 1, 0)


@lru_cache(10_000)
def text_of(command):
    """A command as text that is the same on every server."""
    try:
        return json.dumps(pickle.loads(command[1:]))
    except TypeError:
        return command.hex()


def entry_of(theirs):
    command, index, term = theirs
    if command[0] == MEMBERSHIP:
        known = voters_behind.get((index, term))
        return {"term": term} | ({"configuration": {"voters": known}} if known else {})
    return {"term": term, "value": None if command[0] == NO_OP else text_of(command)}


def voters_of(server):
    """By which servers a server goes, itself included, whatever its log says of it."""
    return sorted(node.id for node in (server.otherNodes | {server.selfNode}))


def snapshot_of(server):
    """What comes before the log: its first entry is always one that is known to be committed."""
    index, term = private(server, "raftLog")[0][1:]
    return {"lastIncludedIndex": index_of(index), "lastIncludedTerm": term}


def state_of(server):
    """The variables of a server but its log."""
    role = ROLES[private(server, "raftState")]
    snapshot = snapshot_of(server)
    state = {
        "currentTerm": private(server, "raftCurrentTerm"),
        "votedFor": private(server, "votedForNodeId"),
        "role": role,
        "commitIndex": index_of(private(server, "raftCommitIndex")),
        "lastApplied": index_of(private(server, "raftLastApplied")),
    }
    if snapshot["lastIncludedIndex"] > 0 or server.conf.fullDumpFile:
        state["snapshot"] = snapshot
    if role == "Leader":
        state["nextIndex"] = of_peers(server, private(server, "raftNextIndex"))
        if not ANSWERS_WITH_LAST:
            state["matchIndex"] = of_peers(server, private(server, "raftMatchIndex"))
    return state


def of_peers(server, theirs):
    """Of what a leader knows of others, that of the servers: nodes that only read are none."""
    peers = server.otherNodes
    return {node.id: index_of(known) for node, known in theirs.items() if node in peers}


def is_piece(theirs):
    """Whether a message is a piece of a snapshot, and another one follows."""
    return "serialized" in theirs and not theirs["serialized"][2]


def snapshot_messages(theirs, ends, server):
    """A piece of a snapshot. Each but the last tells the receiver no more than that there is a
    leader, as a heartbeat does from the end of the log. The last brings the entry behind the
    snapshot, too."""
    log = private(server, "raftLog")
    is_last = not is_piece(theirs)
    before = log[0] if is_last else log[-1]
    request = {
        "type": "AppendEntriesRequest",
        **ends,
        "prevLogIndex": index_of(before[1]),
        "prevLogTerm": before[2],
        "entries": [entry_of(log[1])] if is_last else [],
        "leaderCommit": index_of(theirs["commit_index"]),
    }
    if not is_last:
        return [request]
    whole = {"type": "InstallSnapshotRequest", **ends, **snapshot_of(server)}
    return [{**whole, "offset": 0, "done": True}, request]


def messages_of(theirs, source, dest, server, request):
    """What a message says: none where the paper knows no such message, or two.

    server: the sender
    request: what the message answers, if it answers anything
    """
    is_for_piece = theirs["type"] == "next_node_idx" and not theirs["success"] and not theirs["reset"]
    if theirs["type"] not in KNOWN or theirs.get("transmission") in ("start", "process") or is_for_piece:
        return []
    term = private(server, "raftCurrentTerm")  # an answer to append_entries does not carry it
    ends = {"source": source, "dest": dest, "term": theirs.get("term", term)}
    if "serialized" in theirs:
        return snapshot_messages(theirs, ends, server)
    return [message_of(theirs, ends, server, request)]


def entries_in(theirs, server):
    """An entry that is too long for one message comes in pieces; the server has it in its log."""
    log = private(server, "raftLog")
    behind = (theirs["prevLogIdx"] or 0) + 1 - log[0][1]
    return theirs["entries"] if "entries" in theirs else log[behind : behind + 1]


def message_of(theirs, ends, server, request):
    kind = theirs["type"]
    if kind == "request_vote":
        return {
            "type": "RequestVoteRequest",
            **ends,
            "lastLogIndex": index_of(theirs["last_log_index"]),
            "lastLogTerm": theirs["last_log_term"],
        }
    if kind == "timeout_now":
        return {"type": "TimeoutNowRequest", **ends}
    if kind == "response_vote":
        return {"type": "RequestVoteResponse", **ends, "voteGranted": True}
    if kind == "append_entries":
        # A leader that believes its log to be longer than it is sends neither index nor term.
        is_behind = theirs["prevLogIdx"] is None
        before = {
            "prevLogIndex": index_of(theirs["prevLogIdx"] or 0),
            "prevLogTerm": theirs["prevLogTerm"],
        }
        return {
            "type": "AppendEntriesRequest",
            **ends,
            **({} if is_behind else before),
            "entries": [entry_of(one) for one in entries_in(theirs, server)],
            "leaderCommit": index_of(theirs["commit_index"]),
        }
    names_last = ANSWERS_WITH_LAST and len(request.get("entries", ())) > 0
    last = theirs["next_node_idx"] - (0 if names_last else 1)
    return {
        "type": "AppendEntriesResponse",
        **ends,
        "success": theirs["success"],
        "matchIndex": index_of(last) if theirs["success"] else 0,
    }


class Recorder:
    """Writes down what one server does, a line for each of its steps."""

    def __init__(self, server, joining):
        self.id = server.selfNode.id
        self.servers = sorted({*joining, *voters_of(server)})
        self.is_member = self.id not in joining
        self.sent = []
        self.request = None  # what is being answered
        self.told = None  # a leader told it to stand for election
        self.state = state_of(server)
        # commitIndex as it was found on disk, where the paper does not keep it. It may be older than the snapshot.
        self.loaded = None
        self.next = 2  # behind the end of the log, as the last line told it
        voters = [i for i in self.servers if i not in joining]
        self.trace = raft_trace.Recorder(self.id, self.servers, **HEADER, initialVoters=voters)
        self.waiting = deque()
        self.send = private(server, "transport").send

        def hold(node, theirs):
            if node.id in self.servers:
                self.sent += messages_of(theirs, self.id, node.id, server, self.request)
            self.waiting.append((node, theirs))
            return True

        private(server, "transport").send = hold
        if self.trace.restarted:
            self.next = private(server, "raftLog")[0][1] + 1
            self.loaded = private(server, "raftCommitIndex")
            self.tell(server, action="Restart")
            # commitIndex has a line of its own, or lost steps would be searched for one that explains it.
            self.tell(server)

    def release(self):
        """Lets messages leave, now that the steps that sent them are written."""
        while self.waiting:
            self.send(*self.waiting.popleft())

    def settle(self, server):
        """Tells what the server has done by itself since the last line, if it has done anything."""
        before, after = self.state, state_of(server)
        new = private(server, "raftLog")[self.next - private(server, "raftLog")[0][1] :]
        is_elected = after["currentTerm"] > before["currentTerm"]
        if is_elected and self.told is not None:
            self.tell(server, action="HandleTimeoutNowRequest", message=self.told)
        elif is_elected:
            self.tell(server, action="Timeout")
        elif before["role"] == "Leader" != after["role"]:
            self.tell(server, action="QuorumContactLapsed")
        elif new:
            self.take(server, new)
        elif after.get("snapshot") != before.get("snapshot"):
            self.tell(server, action="TakeSnapshot")
        elif self.sent and self.sent[0]["type"] == "TimeoutNowRequest":
            # The leader takes no more notice of the transfer.
            actions = ["TransferLeadership", "TimeoutNow", "AbortTransfer"]
            self.tell(server, actions=actions, args={"j": self.sent[0]["dest"]})
        elif self.sent:
            self.tell(server, action=self.sent[0]["type"].removesuffix("Request"))

    def take(self, server, new):
        """Tells that a leader has taken requests into its log. One for another server is a step of its own."""
        note_changes(server, new)
        if any(one[0][0] == MEMBERSHIP for one in new):
            # A tick commits before it takes requests: by the voters that there were before the change.
            now = state_of(server)
            committed = max(now["commitIndex"], now["lastApplied"])
            for one in new[:-1]:
                tail = {"from": index_of(one[1]), "entries": [entry_of(one)]}
                self.trace.record(**request_for(one), state={"logTail": tail, "commitIndex": committed}, sent=[])
                self.next += 1
        self.tell(server, **request_for(new[-1]))

    def tell(self, server, **line):
        """Writes a line, with what was sent and the state after it."""
        self.state, self.told = state_of(server), None
        committed = private(server, "raftCommitIndex")
        if line.get("action") == "Restart":
            del self.state["commitIndex"], self.state["lastApplied"]
        elif committed == self.loaded:
            self.state["commitIndex"] = max(self.state["commitIndex"], self.state["lastApplied"])
        log = private(server, "raftLog")
        last = log[-1][1]
        first = max(min(self.next, last + 1), log[0][1] + 1)
        entries = log[first - log[0][1] :]
        # Who joins knows no configuration before its log does.
        self.is_member |= note_changes(server, entries)
        if server.conf.dynamicMembershipChange and self.is_member:
            self.state["configuration"] = {"voters": voters_of(server)}
        end = {"lastLogIndex": index_of(last), "lastLogTerm": log[-1][2]}
        tail = {"from": index_of(first), "entries": [entry_of(one) for one in entries]}
        state = self.state | ({"logTail": tail} if entries or last + 1 < self.next else end)
        # A request that is not answered is refused, by the paper: that answer is lost.
        is_unanswered = line.get("message", {}).get("type", "").endswith("Request") and not self.sent
        sent = {} if is_unanswered else {"sent": self.sent}
        self.trace.record(**line, state=state, **sent)
        self.trace.flush()
        self.next, self.sent = last + 1, []

    def receive(self, server, node, theirs, handle):
        """Has the server handle a message, and tells it."""
        self.settle(server)
        before = state_of(server)
        self.request = theirs
        handle(server, node, theirs)
        self.request = None
        is_ignored = theirs.get("term", before["currentTerm"]) < before["currentTerm"] or is_piece(theirs)
        if node.id not in self.servers or (is_ignored and state_of(server) == before):
            return
        if theirs["type"] == "append_entries" and self.sent and self.sent[-1].get("success"):
            log = private(server, "raftLog")
            begun = log[0][1] if "serialized" in theirs else theirs["prevLogIdx"]
            self.next = min(self.next, begun + 1)
            note_changes(server, log[max(self.next - log[0][1], 1) :])
        messages = messages_of(theirs, node.id, self.id, server, None)
        if not messages:
            return
        if theirs["type"] == "timeout_now":
            self.told = messages[0]  # the server does as it is told in its next tick
            return
        if theirs["type"] == "next_node_idx":
            del messages[0]["term"]  # the leader is not told
        if is_piece(theirs):
            del messages[0]["prevLogIndex"], messages[0]["prevLogTerm"]  # only the leader knows them
        *first, last = messages
        for message in first:
            self.trace.record(action="Handle" + message["type"], message=message)
        self.tell(server, action="Handle" + last["type"], message=last)


def note_changes(server, entries):
    """Remembers the voters behind those of the last entries that change the membership. Returns whether any does."""
    voters = set(voters_of(server))
    changes = [one for one in reversed(entries) if one[0][0] == MEMBERSHIP]
    for command, index, term in changes:
        voters_behind.setdefault((index, term), sorted(voters))
        kind, name = pickle.loads(command[1:])[:2]
        (voters.discard if kind == "add" else voters.add)(name)
    return bool(changes)


def request_for(theirs):
    """What a leader was asked for, that has taken an entry into its log."""
    command = theirs[0]
    if command[0] != MEMBERSHIP:
        return {"action": "ClientRequest"}
    kind, name = pickle.loads(command[1:])[:2]
    return {"action": "AddServer" if kind == "add" else "RemoveServer", "args": {"j": name}}


def load_snapshot(server):
    """Does now what the first tick would begin with, so that a restart is told with all that was on disk."""
    if private(server, "needLoadDumpFile") and os.path.isfile(server.conf.fullDumpFile or ""):
        private(server, "loadDumpFile")(clearJournal=False)
        server._SyncObj__needLoadDumpFile = False


HEADER = {
    "implementation": {"name": "pysyncobj", "version": VERSION},
    "network": "ordered",
    "logMayLoseTail": True,
    "accept": [
        "AppendEntries.nextIndex",  # what was sent is taken for received, until somebody says otherwise
        "TakeSnapshot.snapshot",  # it is written while more is applied
        "ApplyEntry.snapshot",
        "AppendEntriesResponse.success",  # entries that follow one which a snapshot covers are refused
        "Server.commitIndex",  # it is kept in a file
    ],
}

recorders = WeakKeyDictionary()


def record(joining=()):
    """Has each SyncObj that is made from now on write down what it does, if RAFT_TRACE names a folder.

    joining: the ids of the servers that join later
    """
    if not os.environ.get("RAFT_TRACE"):
        return

    def patch(name, around):
        plain = getattr(SyncObj, name)
        setattr(SyncObj, name, wraps(plain)(lambda self, *args: around(plain, self, *args)))

    def tick(plain, server, *args):
        """Nothing happens before the first tick."""
        if server not in recorders and server.selfNode is not None and private(server, "transport").ready:
            load_snapshot(server)
            recorders[server] = Recorder(server, joining)
        if server in recorders:
            recorders[server].settle(server)  # what another thread has asked for
        plain(server, *args)
        if server in recorders:
            recorders[server].settle(server)
            recorders[server].release()

    def receive(plain, server, node, message):
        if server in recorders:
            recorders[server].receive(server, node, message, plain)
            recorders[server].release()
        else:
            plain(server, node, message)

    def apart(plain, server):
        """What came before is a step of its own."""
        if server in recorders and recorders[server].request is None:
            recorders[server].settle(server)
        plain(server)

    patch("_onTick", tick)
    patch("_SyncObj__onMessageReceived", receive)
    for name in ("_checkCommandsToApply", "_SyncObj__tryLogCompaction"):
        patch(name, apart)
