"""Writes the steps of one Raft server for `raft-conformance check`: docs/RecorderPython.md.

RAFT_TRACE names the folder of a run, in which each server has a file. Without it nothing is recorded.
"""

import json
import os
import re

_encode = json.JSONEncoder(separators=(",", ":")).encode


class Recorder:
    """Call it under the lock that guards the server's state, so that lines are in the order of steps.

    on: whether anything is recorded; ask before you build a costly line
    restarted: whether the server ran before in this run, and so owes a line with the action Restart
    """

    def __init__(self, server, servers, **header):
        """servers: the ids of all, also of those that join later
        header: further fields of the trace's header, the same on every server"""
        folder = os.environ.get("RAFT_TRACE")
        self.on, self.restarted = bool(folder), False
        self._server, self._lines = server, []
        if not folder:
            return
        os.makedirs(folder, exist_ok=True)
        self._file = open(os.path.join(folder, re.sub(r"[^\w.-]", "_", server) + ".ndjson"), "a+b")
        # A server that was killed may have left half a line.
        self._file.seek(0)
        self.restarted = self._file.truncate(self._file.read().rfind(b"\n") + 1) > 0
        if not self.restarted:
            self._keep({"format": "raft-trace", "version": 1, "servers": sorted(servers), **header})
            self.flush()

    def record(self, **line):
        """Keeps the line of a step until `flush`."""
        if self.on:
            self._keep({"server": self._server, **line})

    def flush(self):
        """Writes what was kept. Call it when the state is on disk, before messages leave."""
        if self.on and self._lines:
            self._file.write("".join(self._lines).encode())
            self._file.flush()
            self._lines.clear()

    def close(self):
        """Ends the recording as a crash would: what was not flushed is lost."""
        if self.on:
            self.on = False
            self._file.close()

    def _keep(self, line):
        self._lines.append(_encode(line) + "\n")
