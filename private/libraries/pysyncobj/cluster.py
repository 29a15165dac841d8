"""Runs PySyncObj servers in one process, with their own files, a simulated network and simulated clocks."""

import pickle
import zlib
from dataclasses import dataclass

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, journal, replicated, serializer, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from pysyncobj_trace import message_of

# The election timeout is longer than all the heartbeat intervals of a run combined.
ELECTION_TIMEOUT_SECS = 10_000
HEARTBEAT_SECS = 0.11  # slightly more than appendEntriesPeriod
NEVER = 1e12
# Small limits make a leader split its entries into batches and its dump into chunks.
BATCH_BYTES = 150
CHUNK_BYTES = 200


class Id(Node):
    """A server ID with a fixed hash, so that sets of IDs have the same order in every process."""

    def __hash__(self):
        return int(self.id[1:])

    def __reduce__(self):
        return Id, (self.id,)


class Server(SyncObj):
    """A state machine that keeps its last command and a checksum of all commands."""

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.executed = None
        self.checksum = 0

    @replicated
    def submit(self, command):
        self.executed = command
        self.checksum = zlib.crc32(command.encode(), self.checksum)
        return command


@dataclass
class Packet:
    """A message as the library sent it, and its translation to the trace format."""

    number: int
    data: bytes
    message: dict


class SimulatedTransport(Transport):
    """One server's end of the network. It lasts until the server restarts."""

    ready = True

    def __init__(self, cluster, owner):
        super().__init__(None, None, None)
        self.cluster = cluster
        self.owner = owner
        self.last_received = {}  # for each sender, the number of its last packet
        self.command_responses = []  # the responses to forwarded commands that are on their way here
        self.dropped_at = {}  # for each removed server, the number of packets before its removal

    def send(self, node, raw):
        self.cluster.send(self.owner, node.id, raw)
        return True

    def dropNode(self, node):
        self.dropped_at[node.id] = len(self.cluster.packets)

    def is_lost(self, packet):
        """Returns True if the packet's TCP connection must have closed before the packet arrived."""
        source, raw = packet.message["source"], pickle.loads(packet.data)
        if packet.message["type"].endswith("Response"):
            is_peer = Id(source) in self.cluster.servers[self.owner].otherNodes
            return not is_peer or packet.number < self.dropped_at.get(source, 0)
        # The chunks of a dump share a connection, so a lost chunk takes the later ones with it.
        continues_dump = "serialized" in raw and not raw["serialized"][1]
        return continues_dump and self.last_received.get(source) != packet.number - 1

    def receive(self, packet, entry_count):
        """Passes a packet to the server, with only the first `entry_count` of its entries."""
        source, raw = packet.message["source"], pickle.loads(packet.data)
        if "entries" in raw:
            del raw["entries"][entry_count:]
        self.last_received[source] = packet.number
        self.receive_command_responses(source, packet.number)
        self._onMessageReceived(Id(source), raw)

    def receive_command_responses(self, source, before):
        """Passes on the responses to forwarded commands that `source` sent before a packet."""
        for response in [it for it in self.command_responses if it[0] == source and it[1] <= before]:
            self.command_responses.remove(response)
            self._onMessageReceived(Id(source), response[2])


class Cluster:
    """The servers of one run. Only one cluster can be in use at a time."""

    current = None

    def __init__(self, ids, voters, options, directory):
        Cluster.current = self
        self.voters = voters
        self.options = options
        self.directories = {i: directory / i for i in ids}
        self.clocks = dict.fromkeys(ids, 0.0)
        self.servers = {}
        self.transports = {}
        self.packets = []
        self.running = None  # the ID of the server that is taking a step
        self.effects_left = None  # the number of writes and sends before that server crashes
        self.files_at_crash = None
        for i in ids:
            self.directories[i].mkdir()
            self.start(i)

    def start(self, i):
        """Starts server i from its files, always with the initial voters as its partners."""
        self.running = i
        directory = self.directories[i]
        conf = SyncObjConf(
            autoTick=False,
            journalFile=str(directory / "journal"),
            fullDumpFile=str(directory / "dump") if "Compaction" in self.options else None,
            dynamicMembershipChange="SingleServerChanges" in self.options,
            appendEntriesBatchSizeBytes=BATCH_BYTES,
            logCompactionBatchSize=CHUNK_BYTES,
            raftMinTimeout=ELECTION_TIMEOUT_SECS,
            raftMaxTimeout=ELECTION_TIMEOUT_SECS + 1,
            connectionTimeout=NEVER,
            leaderFallbackTimeout=NEVER,
            logCompactionMinTime=NEVER,
            logCompactionMinEntries=NEVER,
            useFork=False,
        )
        self.transports[i] = SimulatedTransport(self, i)
        partners = [Id(j) for j in self.voters if j != i]
        self.servers[i] = Server(Id(i), partners, conf, nodeClass=Id, transport=self.transports[i])
        for j in self.directories.keys() - {i}:
            self.transports[i]._onNodeConnected(Id(j))
        self.tick(i)

    def tick(self, i, seconds=0.0):
        """Advances server i's clock, and lets the server finish its work.

        That takes two ticks: the first appends commands or writes a dump, and the second commits
        the commands or trims the journal.
        """
        self.clocks[i] += seconds
        self.servers[i].doTick()
        self.servers[i].doTick()

    def submit(self, i, command):
        """Queues a command at server i. If it is a leader, the command may come through one of its followers."""

        def on_result(result, error):
            assert error != FAIL_REASON.SUCCESS or result == command, f"{command} got the result of {result}"

        leader = self.servers[i]
        peers = [self.servers[j.id] for j in sorted(leader.otherNodes, key=hash) if leader._isLeader()]
        origins = [leader, *(peer for peer in peers if peer._getLeader() == Id(i) and Id(i) in peer.otherNodes)]
        origin = origins[zlib.crc32(command.encode()) % len(origins)]
        origin.submit(command, callback=on_result)
        if origin is not leader:
            step = self.running, self.effects_left
            self.begin_step(origin.selfNode.id, None)
            self.tick(origin.selfNode.id)
            self.begin_step(*step)

    def begin_step(self, i, crash_point):
        """Prepares a step of server i that crashes after `crash_point` writes and sends, if given."""
        self.running, self.effects_left, self.files_at_crash = i, crash_point, None

    def send(self, i, j, raw):
        if self.files_at_crash is not None:
            return
        if raw["type"] == "apply_command":
            self.transports[j]._onMessageReceived(Id(i), raw)  # queues the command until j ticks
        elif raw["type"] == "apply_command_response":
            self.transports[j].command_responses.append((i, len(self.packets), raw))
        else:
            message = message_of(raw, i, j, self.servers[i])
            self.packets.append(Packet(len(self.packets), pickle.dumps(raw), message))
            self.count_effect()

    def count_effect(self):
        """Counts a write or a send, and copies the server's files at the crash point.

        The server finishes its step, because the library would catch an exception. Its later sends
        are dropped, and `restart` undoes its later writes.
        """
        if self.effects_left:
            self.effects_left -= 1
            if self.effects_left == 0:
                self.files_at_crash = {path: path.read_bytes() for path in self.directories[self.running].iterdir()}

    def restart(self, i):
        self.servers[i].destroy()
        if self.files_at_crash is not None:
            for path in list(self.directories[i].iterdir()):
                path.unlink()
            for path, contents in self.files_at_crash.items():
                path.write_bytes(contents)
        self.begin_step(i, None)
        self.start(i)

    def destroy(self):
        for server in self.servers.values():
            server.destroy()


def count_as_write(owner, name):
    """Makes each call of a function in the library a crash point."""
    original = getattr(owner, name)

    def counted(*args):
        original(*args)
        Cluster.current.count_effect()

    setattr(owner, name, counted)


syncobj.monotonicTime = lambda: Cluster.current.clocks[Cluster.current.running]
# A change to the journal takes effect when its header points to the new end.
count_as_write(journal.FileJournal, "_FileJournal__setLastRecordOffset")
count_as_write(journal.MetaStorer, "storeMeta")
count_as_write(serializer, "atomicReplace")
