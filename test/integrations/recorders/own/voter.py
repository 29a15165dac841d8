"""voter.py CANDIDATE NOTE: one life of s2, which keeps its term over a crash and not its vote."""

import sys

from raft_trace import Recorder

candidate, note = sys.argv[1:]
servers = ["s3", "s2", "s1"]

other = Recorder(candidate, servers, note=note)
other.record(action="Timeout")
other.flush()

# #region lines
trace = Recorder("s2", servers)
if trace.restarted:
    trace.record(action="Restart", state={"currentTerm": 1, "votedFor": None})

# Where a step ends: persist, record, flush, send.
message = {"type": "RequestVoteRequest", "source": candidate, "dest": "s2", "term": 1}
trace.record(action="HandleRequestVoteRequest", message=message, state={"votedFor": candidate})
trace.flush()
# #endregion

trace.record(note="lost in the crash")
trace.close()
