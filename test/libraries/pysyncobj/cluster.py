"""Servers of pysyncobj in one process, with links and clocks that do what they are told."""

from collections import deque

from pysyncobj import SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from pysyncobj_trace import (
    MEMBERSHIP,
    entry_of,
    index_of,
    is_piece,
    messages_of,
    private,
    state_of,
    voters_behind,
    voters_of,
)

NEVER = 1e9


def log_of(server):
    """The entries of the log, by index."""
    return {index_of(one[1]): entry_of(one) for one in private(server, "raftLog")[1:]}


def latest_change(server):
    """Index and term of the last entry of the log that changes the membership; None if none does."""
    log = private(server, "raftLog")[:]
    return next(((k, term) for command, k, term in reversed(log) if command[0] == MEMBERSHIP), None)


def is_covered(theirs, server):
    """Whether a request follows an entry that the server's snapshot covers, and so is refused. By
    the paper it matches; it counts as lost, and its answer too."""
    return 0 < (theirs.get("prevLogIdx") or 0) < private(server, "raftLog")[0][1]


def is_needless(messages, server):
    """Whether this is a snapshot that ends where the server's commitIndex is. It would be taken
    once more, of which the paper knows nothing."""
    known = index_of(private(server, "raftCommitIndex"))
    return any(known - one.get("lastIncludedIndex", known + 1) in (0, 1) for one in messages)


class Id(Node):
    """The id of a server. Sets of ids have the same order in every process."""

    def __hash__(self):
        return int(self.id[1:])


class Machine(SyncObj):
    """A server, whose state machine does nothing with its commands."""

    @replicated
    def take(self, command):
        pass


class End(Transport):
    """A server's end of its links."""

    ready = True

    def __init__(self, send, known, meet, part):
        """known: the ids of the servers that this one connects to
        meet, part: called with the id of one that joins them, or leaves"""
        super().__init__(None, None, None)
        self.send = send
        self.known = known
        self.meet = meet
        self.part = part

    def addNode(self, node):
        self.known.add(node.id)
        self.meet(node.id)

    def dropNode(self, node):
        self.known.discard(node.id)
        self.part(node.id)


class Cluster:
    """Links keep the order of messages, as TCP does, and lose what is on its way when they break."""

    def __init__(self, ids, voters, patience, batch, whole, folder):
        """voters: those that the cluster starts with
        patience: seconds without a leader before a server stands for election, up to the double
        batch: bytes of commands in one message
        whole: whether the pieces of a snapshot arrive as one
        folder: where servers keep files; None if their journals are in memory"""
        self.ids = ids
        self.voters = voters
        self.patience = patience
        self.batch = batch
        self.whole = whole
        self.folder = folder
        self.now = 0.0
        syncobj.monotonicTime = lambda: self.now
        self.journals = {i: MemoryJournal() for i in ids}
        self.ends = {}
        self.servers = {}
        self.logs = {i: {} for i in ids}
        self.links = {(i, j): deque() for i in ids for j in ids if i != j}
        self.connected = set()
        self.removed = set()
        self.request = None
        self.sent = []
        for i in ids:
            self.start(i)
        for i, j in self.links:
            if i < j:
                self.connect(i, j)

    def start(self, i):
        """Starts a server with what is in its journal."""
        files = {}
        if self.folder is None:
            syncobj.createJournal = lambda _: self.journals[i]
        else:
            files = {"journalFile": f"{self.folder}/{i}", "fullDumpFile": f"{self.folder}/{i}.dump"}
        conf = SyncObjConf(
            autoTick=False,
            appendEntriesBatchSizeBytes=self.batch,
            raftMinTimeout=self.patience,
            raftMaxTimeout=2 * self.patience,
            connectionTimeout=NEVER,
            leaderFallbackTimeout=NEVER,
            logCompactionMinTime=NEVER,
            logCompactionMinEntries=NEVER,
            dynamicMembershipChange=self.voters != self.ids,
            useFork=False,
            **files,
        )
        others = [j for j in self.voters if j != i]
        self.ends[i] = End(
            lambda node, theirs: self.send(i, node.id, theirs),
            set(others),
            lambda j: self.connect(i, j),
            lambda j: self.disconnect(i, j),
        )
        nodes = [Id(j) for j in others]
        self.servers[i] = Machine(Id(i), nodes, conf, nodeClass=Id, transport=self.ends[i])

    def send(self, i, j, theirs):
        if (i, j) not in self.connected:
            return False
        messages = messages_of(theirs, i, j, self.servers[i], self.request)
        if theirs["type"] == "next_node_idx" and is_covered(self.request, self.servers[i]):
            messages = []
        link = self.links[i, j]
        continues = self.whole and link and is_piece(link[-1][0][-1])
        arriving = link.pop()[0] if continues else []
        link.append(([*arriving, theirs], messages))
        self.sent.extend(messages)
        return True

    def connect(self, i, j):
        """Connects two servers, if each of them knows the other."""
        if i not in self.ends[j].known or j not in self.ends[i].known:
            return
        for a, b in ((i, j), (j, i)):
            self.connected.add((a, b))
            self.ends[a]._onNodeConnected(Id(b))

    def disconnect(self, i, j):
        for a, b in ((i, j), (j, i)):
            self.connected.discard((a, b))
            self.links[a, b].clear()
            self.ends[a]._onNodeDisconnected(Id(b))

    def restart(self, i):
        """A crash and a start: what is in the journal is left, and links are new."""
        peers = [j for j in self.ids if (i, j) in self.connected]
        for j in peers:
            self.disconnect(i, j)
        if self.folder is not None:
            journal = private(self.servers[i], "raftLog")
            journal.onOneSecondTimer()  # writes commitIndex
            journal._destroy()
        self.start(i)
        if self.folder is not None:
            self.servers[i]._onTick(0.0)  # loads the snapshot, before any message can arrive
        for j in peers:
            self.connect(i, j)

    def receive(self, i, j):
        """The first message on its way from i to j arrives. Returns it in the words of the trace;
        nothing if it counts as lost."""
        arriving, messages = self.links[i, j].popleft()
        server = self.servers[j]
        if is_needless(messages, server):
            self.disconnect(i, j)
            return []
        for self.request in arriving:
            self.ends[j]._onMessageReceived(Id(i), self.request)
        return [] if is_covered(self.request, server) else messages

    def compact(self, i, crashes):
        """The server replaces what it has applied by a snapshot. Returns whether it had more than
        the last entry.

        crashes: whether it stops when its journal is empty, and the rest not yet written anew"""
        server = self.servers[i]
        log = private(server, "raftLog")
        covered = log[: private(server, "raftLastApplied") - log[0][1]]
        if covered:
            voters_behind[covered[-1][1:]] = self.voters_in(covered)
        if crashes:
            log.add = lambda *entry: None
        server.forceLogCompaction()
        private(server, "tryLogCompaction")()  # writes the snapshot
        private(server, "tryLogCompaction")()  # removes what it covers from the log
        return len(covered) > 1

    def is_member(self, i):
        """Whether the server votes, by what its log says."""
        return i in self.voters_in(private(self.servers[i], "raftLog")[:])

    def voters_in(self, log):
        """The voters behind a log, or the first part of one."""
        found = (voters_behind[one[1:]] for one in reversed(log) if one[1:] in voters_behind)
        return next(found, self.voters)

    def change(self, i, j, waits):
        """Asks a leader to remove another server, if three are left, or to add it. Returns what it
        did, or None.

        waits: whether it is not asked before the last change is committed"""
        server = self.servers[i]
        latest = latest_change(server)
        if waits and latest is not None and latest[0] > private(server, "raftCommitIndex"):
            return None
        leaves = j in voters_of(server)
        leadership = (i, private(server, "raftCurrentTerm"))
        if (leadership, j) in self.removed or (leaves and len(voters_of(server)) <= 3):
            return None
        (server.removeNodeFromCluster if leaves else server.addNodeToCluster)(Id(j))
        server._checkCommandsToApply()
        if latest_change(server) == latest:
            return None
        voters_behind[latest_change(server)] = voters_of(server)
        if leaves:
            self.removed.add((leadership, j))
        return "RemoveServer" if leaves else "AddServer"

    def take_sent(self):
        """What was sent since the last call."""
        sent, self.sent = self.sent, []
        return sent

    def observe(self, i):
        """The state of a server, and the tail of its log where that changed since the last call."""
        before, after = self.logs[i], log_of(self.servers[i])
        self.logs[i] = after
        state = state_of(self.servers[i])
        if self.voters != self.ids and self.is_member(i):
            state["configuration"] = {"voters": voters_of(self.servers[i])}
        changed = [k for k, entry in after.items() if entry != before.get(k)]
        if not changed and max(after, default=0) == max(before, default=0):
            return state
        first = min(changed, default=max(after, default=0) + 1)
        entries = [entry for k, entry in after.items() if k >= first]
        return {**state, "logTail": {"from": first, "entries": entries}}
