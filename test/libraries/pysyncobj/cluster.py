"""Runs PySyncObj servers in one process, with simulated links and a simulated clock."""

from collections import deque

from pysyncobj import SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from pysyncobj_trace import (
    MEMBERSHIP,
    entry_of,
    index_of,
    is_partial_chunk,
    messages_of,
    private,
    state_of,
    voters_after,
    voters_of,
)

NEVER = 1e9


def log_of(server):
    """Returns a server's log entries in the trace format, keyed by index."""
    return {index_of(entry[1]): entry_of(entry) for entry in private(server, "raftLog")[1:]}


def latest_change(server):
    """Returns the raw (index, term) of the last membership change in the log, or None."""
    log = private(server, "raftLog")[:]
    return next(((k, term) for command, k, term in reversed(log) if command[0] == MEMBERSHIP), None)


def is_compacted(raw, server):
    """Returns True if the server has compacted the entry before a request's entries.

    PySyncObj rejects such a request, whereas the specification accepts it. The trace treats both
    the request and its response as lost.
    """
    return 0 < (raw.get("prevLogIdx") or 0) < private(server, "raftLog")[0][1]


def is_redundant_snapshot(messages, server):
    """Returns True if `messages` has a snapshot that ends at, or just before, commitIndex.

    PySyncObj would install that snapshot again, which the specification does not model.
    """
    commit_index = index_of(private(server, "raftCommitIndex"))
    return any(commit_index - m.get("lastIncludedIndex", commit_index + 1) in (0, 1) for m in messages)


class Id(Node):
    """A server ID with a fixed hash, so that sets of IDs have the same order in every process."""

    def __hash__(self):
        return int(self.id[1:])


class NoOpServer(SyncObj):
    """A server whose state machine ignores its commands."""

    @replicated
    def submit(self, command):
        pass


class SimulatedTransport(Transport):
    """One server's connection to the simulated network."""

    ready = True

    def __init__(self, send, known, on_add, on_drop):
        """Creates a transport.

        Args:
            send: Called with a node and a message to send.
            known: The IDs of the servers that this server connects to.
            on_add: Called with the ID of a server that is added to `known`.
            on_drop: Called with the ID of a server that is removed from `known`.
        """
        super().__init__(None, None, None)
        self.send = send
        self.known = known
        self.on_add = on_add
        self.on_drop = on_drop

    def addNode(self, node):
        self.known.add(node.id)
        self.on_add(node.id)

    def dropNode(self, node):
        self.known.discard(node.id)
        self.on_drop(node.id)


class Cluster:
    """A cluster whose links behave like TCP: they are FIFO and lose messages when they break."""

    def __init__(self, ids, voters, election_timeout_secs, batch, atomic_snapshots, directory):
        """Starts the servers and connects them.

        Args:
            ids: The IDs of all servers.
            voters: The IDs of the initial voters.
            election_timeout_secs: The minimum election timeout. The maximum is twice as long.
            batch: The maximum number of command bytes per message.
            atomic_snapshots: Whether all chunks of a snapshot are delivered in one step.
            directory: Where servers store their files, or None to keep journals in memory.
        """
        self.ids = ids
        self.voters = voters
        self.election_timeout_secs = election_timeout_secs
        self.batch = batch
        self.atomic_snapshots = atomic_snapshots
        self.directory = directory
        self.now = 0.0
        syncobj.monotonicTime = lambda: self.now
        self.journals = {i: MemoryJournal() for i in ids}
        self.transports = {}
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
        """Starts server i from the contents of its journal."""
        files = {}
        if self.directory is None:
            syncobj.createJournal = lambda _: self.journals[i]
        else:
            files = {"journalFile": f"{self.directory}/{i}", "fullDumpFile": f"{self.directory}/{i}.dump"}
        conf = SyncObjConf(
            autoTick=False,
            appendEntriesBatchSizeBytes=self.batch,
            raftMinTimeout=self.election_timeout_secs,
            raftMaxTimeout=2 * self.election_timeout_secs,
            connectionTimeout=NEVER,
            leaderFallbackTimeout=NEVER,
            logCompactionMinTime=NEVER,
            logCompactionMinEntries=NEVER,
            dynamicMembershipChange=self.voters != self.ids,
            useFork=False,
            **files,
        )
        others = [j for j in self.voters if j != i]
        self.transports[i] = SimulatedTransport(
            lambda node, raw: self.send(i, node.id, raw),
            set(others),
            lambda j: self.connect(i, j),
            lambda j: self.disconnect(i, j),
        )
        nodes = [Id(j) for j in others]
        self.servers[i] = NoOpServer(Id(i), nodes, conf, nodeClass=Id, transport=self.transports[i])

    def send(self, i, j, raw):
        if (i, j) not in self.connected:
            return False
        messages = messages_of(raw, i, j, self.servers[i], self.request)
        if raw["type"] == "next_node_idx" and is_compacted(self.request, self.servers[i]):
            messages = []
        link = self.links[i, j]
        continues = self.atomic_snapshots and link and is_partial_chunk(link[-1][0][-1])
        arriving = link.pop()[0] if continues else []
        link.append(([*arriving, raw], messages))
        self.sent.extend(messages)
        return True

    def connect(self, i, j):
        """Connects servers i and j if each has the other in its configuration."""
        if i not in self.transports[j].known or j not in self.transports[i].known:
            return
        for a, b in ((i, j), (j, i)):
            self.connected.add((a, b))
            self.transports[a]._onNodeConnected(Id(b))

    def disconnect(self, i, j):
        for a, b in ((i, j), (j, i)):
            self.connected.discard((a, b))
            self.links[a, b].clear()
            self.transports[a]._onNodeDisconnected(Id(b))

    def restart(self, i):
        """Crashes and restarts server i. Its journal survives, but in-flight messages are lost."""
        peers = [j for j in self.ids if (i, j) in self.connected]
        for j in peers:
            self.disconnect(i, j)
        if self.directory is not None:
            journal = private(self.servers[i], "raftLog")
            journal.onOneSecondTimer()  # write commitIndex to disk before the crash
            journal._destroy()
        self.start(i)
        if self.directory is not None:
            self.servers[i]._onTick(0.0)  # loads the snapshot before any message arrives
        for j in peers:
            self.connect(i, j)

    def receive(self, i, j):
        """Delivers the oldest in-flight message from server i to server j.

        Returns the corresponding trace messages, or an empty list if the message counts as lost.
        """
        arriving, messages = self.links[i, j].popleft()
        server = self.servers[j]
        if is_redundant_snapshot(messages, server):
            self.disconnect(i, j)
            return []
        for self.request in arriving:
            self.transports[j]._onMessageReceived(Id(i), self.request)
        return [] if is_compacted(self.request, server) else messages

    def compact(self, i, crashes):
        """Makes server i take a snapshot and compact its log.

        If `crashes` is true, the server clears its journal but does not rewrite the remaining
        entries, as if it had crashed in between. Returns True if any entries were discarded.
        """
        server = self.servers[i]
        log = private(server, "raftLog")
        covered = log[: private(server, "raftLastApplied") - log[0][1]]
        if covered:
            voters_after[covered[-1][1:]] = self.voters_in(covered)
        if crashes:
            log.add = lambda *entry: None
        server.forceLogCompaction()
        private(server, "tryLogCompaction")()  # the first call writes the snapshot
        private(server, "tryLogCompaction")()  # the second call compacts the log
        return len(covered) > 1

    def is_member(self, i):
        """Returns True if server i is a voter according to its own log."""
        return i in self.voters_in(private(self.servers[i], "raftLog")[:])

    def voters_in(self, log):
        """Returns the voters in effect at the end of `log`, which may be a prefix of a log."""
        found = (voters_after[entry[1:]] for entry in reversed(log) if entry[1:] in voters_after)
        return next(found, self.voters)

    def change(self, i, j, waits):
        """Asks leader i to add server j if j is not a voter, and to remove j otherwise.

        Does nothing if a removal would leave fewer than three voters, or if this leader has
        already removed j in its term. If `waits` is true, also does nothing until the previous
        change is committed. Returns "AddServer" or "RemoveServer", or None if the leader
        appended no change.
        """
        server = self.servers[i]
        latest = latest_change(server)
        if waits and latest is not None and latest[0] > private(server, "raftCommitIndex"):
            return None
        is_removal = j in voters_of(server)
        leadership = (i, private(server, "raftCurrentTerm"))
        if (leadership, j) in self.removed or (is_removal and len(voters_of(server)) <= 3):
            return None
        (server.removeNodeFromCluster if is_removal else server.addNodeToCluster)(Id(j))
        server._checkCommandsToApply()
        if latest_change(server) == latest:
            return None
        voters_after[latest_change(server)] = voters_of(server)
        if is_removal:
            self.removed.add((leadership, j))
        return "RemoveServer" if is_removal else "AddServer"

    def take_sent(self):
        """Returns the trace messages that were sent since the last call."""
        sent, self.sent = self.sent, []
        return sent

    def observe(self, i):
        """Returns server i's state, with the part of its log that changed since the last call."""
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
