"""Records server s2 voting for a candidate, and then being killed before it flushes a line.

Usage: voter.py CANDIDATE NOTE

A second run records a restart in which s2 keeps its term but forgets its vote. That run is not
killed, and ends with two tests of the same name, each of which gets its own directory.
"""

import os
import signal
import sys

from raft_trace import Recorder, start_run

candidate, note = sys.argv[1:]
servers = ["s3", "s2", "s1"]

other = Recorder(candidate, servers, note=note)
other.record(action="Timeout")
other.flush()

trace = Recorder("s2", servers)
if trace.restarted:
    trace.record(action="Restart", state={"currentTerm": 1, "votedFor": None})

# At the end of each step: persist the state, record, flush, and then send messages.
message = {"type": "RequestVoteRequest", "source": candidate, "dest": "s2", "term": 1}
trace.record(action="HandleRequestVoteRequest", message=message, state={"votedFor": candidate})
trace.flush()

trace.record(note="lost in the crash")
if trace.on and not trace.restarted:
    os.kill(os.getpid(), signal.SIGKILL)
trace.close()

for _ in range(2):
    start_run("a test")
    Recorder("n:/_1", servers).close()
