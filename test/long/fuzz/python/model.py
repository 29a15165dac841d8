"""The RPC types, an in-memory storage and a small state machine."""

import zlib
from collections import namedtuple

Entry = namedtuple("Entry", "term command")  # The command of a no-op is None.
Snapshot = namedtuple("Snapshot", "index term data")

VoteArgs = namedtuple("VoteArgs", "term candidate last_index last_term")
VoteReply = namedtuple("VoteReply", "term granted")
AppendArgs = namedtuple("AppendArgs", "term leader prev_index prev_term entries commit")
AppendReply = namedtuple("AppendReply", "term ok conflict_term conflict_index", defaults=(0, 0))
SnapshotArgs = namedtuple("SnapshotArgs", "term leader snapshot")
SnapshotReply = namedtuple("SnapshotReply", "term")


class MemoryStorage:
    """Each write is atomic and durable, and calls on_write when it is done."""

    def __init__(self, on_write=lambda: None):
        self.on_write = on_write
        self.term = 0
        self.vote = None
        self.snapshot = Snapshot(0, 0, None)
        self.entries = {}

    def load(self):
        return self.term, self.vote, self.snapshot, dict(self.entries)

    def save_vote(self, term, vote):
        self.term, self.vote = term, vote
        self.on_write()

    def save_entries(self, first, entries):
        self.entries.update(enumerate(entries, first))
        self.on_write()

    def save_snapshot(self, snapshot):
        self.snapshot = snapshot
        self.on_write()

    def retain(self, first, last):
        """Deletes every entry outside first..last."""
        self.entries = {i: e for i, e in self.entries.items() if first <= i <= last}
        self.on_write()


class Checksum:
    """A state machine that keeps the last command and a checksum of all commands."""

    def __init__(self):
        self.crc = 0
        self.last = None

    def apply(self, command):
        self.crc = zlib.crc32(command.encode() + b"\n", self.crc)
        self.last = command

    def dump(self):
        return [self.crc, self.last]

    def restore(self, data):
        self.crc, self.last = data
