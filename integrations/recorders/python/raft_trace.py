"""Writes one Raft server's trace for `raft-conformance check`.

Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each server
writes its own trace file in that directory. See docs/check/instrument.md.
"""

import itertools
import json
import math
import os
import re
import threading

_encode = json.JSONEncoder(separators=(",", ":")).encode


def _plain(value, path):
    """Returns JSON data that identifies a value, or raises. `path` locates the value in its line."""
    if isinstance(value, str):
        # JSON would merge two surrogates into the character that they stand for in UTF-16.
        value = value.encode(errors="surrogatepass")
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value).decode(errors="surrogateescape")
    if value is None or isinstance(value, int):
        return value
    if isinstance(value, float) and math.isfinite(value):
        return int(value) if value.is_integer() else value
    if isinstance(value, (list, tuple)):
        return [_plain(item, path) for item in value]
    if isinstance(value, (set, frozenset)):
        return sorted((_plain(item, path) for item in value), key=_encode)
    if not isinstance(value, dict):
        raise TypeError(f"{path} is {value!r}, expected a JSON value, bytes or a set")
    members = {}
    for key, item in value.items():
        key = _plain(key, path)
        name = key if isinstance(key, str) else _encode(key)
        if name in members:
            raise ValueError(f"{path} has two keys that are written as {name!r}")
        members[name] = _plain(item, f"{path}.{name}")
    return members


def _file_name(name):
    return re.sub(r"[^\w.-]", "_", name)


def _trace_name(server):
    """Returns a distinct file name for each ID, by percent-encoding punctuation other than a colon."""
    name = re.sub(r"[^A-Za-z0-9.:\x80-\U0010ffff-]", lambda c: f"%{ord(c[0]):02x}", server)
    return name.replace(":", "_") + ".ndjson"


def start_run(name):
    """Starts a new run, so that one process can record many tests.

    Recorders that this process or its children open afterward write to a new subdirectory of
    RAFT_TRACE. Its name ends in the first unused number, so the traces of earlier runs are kept.

    Returns:
        The subdirectory, or None if RAFT_TRACE is not set.
    """
    root = os.environ.get("RAFT_TRACE")
    if not root:
        return None
    os.makedirs(root, exist_ok=True)
    for n in itertools.count(1):
        run = os.path.join(root, f"{_file_name(name)}-{n}")
        try:
            os.mkdir(run)
        except FileExistsError:
            continue
        os.environ["RAFT_TRACE_RUN"] = run
        return run


class Recorder:
    """Writes one server's trace file.

    Any thread may call the methods. Call `record` while holding the lock that guards the server's
    state, so that the lines are in the same order as the steps.

    Attributes:
        on: True if recording is enabled. Check this before building an expensive line.
        restarted: True if the server has already run in this trace. If so, the caller must
            record a line with the Restart action first.
    """

    def __init__(self, server, servers, **header):
        """Creates a server's trace file, or reopens it for appending after a restart.

        Args:
            server: The ID of the server to record.
            servers: The IDs of every server in the run, including those that join later.
            **header: Additional header fields, which must be identical on every server.
        """
        directory = os.environ.get("RAFT_TRACE")
        self.on, self.restarted = bool(directory), False
        self._server, self._lines, self._lock = server, [], threading.Lock()
        if not directory:
            return
        directory = os.environ.get("RAFT_TRACE_RUN") or directory
        os.makedirs(directory, exist_ok=True)
        self._file = open(os.path.join(directory, _trace_name(server)), "a+b")
        # Remove the partial line that a killed server may have left at the end of the file.
        self._file.seek(0)
        self.restarted = self._file.truncate(self._file.read().rfind(b"\n") + 1) > 0
        if not self.restarted:
            self._buffer({"format": "raft-trace", "version": 1, "servers": sorted(servers), **header})
            self.flush()

    def record(self, **line):
        """Buffers the trace line for one step until `flush` is called.

        Raises an error if JSON cannot identify a value, such as NaN or an arbitrary object. The
        trace then fails `check`.
        """
        if self.on:
            self._buffer({"server": self._server, **line})

    def flush(self):
        """Writes the buffered lines to the trace file.

        Call this method after persisting the server's state and before sending any messages.
        """
        with self._lock:
            if self.on and self._lines:
                self._file.write("".join(self._lines).encode())
                self._file.flush()
                self._lines.clear()

    def close(self):
        """Closes the trace file. Unflushed lines are discarded, as in a crash."""
        with self._lock:
            if self.on:
                self.on = False
                self._file.close()

    def _buffer(self, line):
        try:
            text = _encode(_plain(line, "line")) + "\n"
        except Exception as error:
            # The caller may catch the error, and a trace that only lacks this line could pass.
            with self._lock:
                self._file.write(f"{_encode({'recorderError': str(error)})}\n".encode())
                self._file.flush()
            error.add_note("RAFT_TRACE: cannot record a line")
            raise
        with self._lock:
            self._lines.append(text)
