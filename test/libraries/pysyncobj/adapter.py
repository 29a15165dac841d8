"""The adapter for PySyncObj. Links are FIFO, so reordered and duplicate messages are dropped."""

from pysyncobj.version import VERSION

from adapter_loop import serve
from cluster import Cluster, log_of
from pysyncobj_trace import state_of

# The election timeout is longer than all the heartbeat intervals of a run combined. HEARTBEAT_SECS
# is slightly longer than one heartbeat interval.
ELECTION_TIMEOUT_SECS, HEARTBEAT_SECS = 1000, 0.11


class AdaptedCluster(Cluster):
    def __init__(self, ids):
        super().__init__(ids, ids, ELECTION_TIMEOUT_SECS, batch=2**16, atomic_snapshots=False, directory=None)
        self.count = 0

    def tick(self, i, seconds):
        self.now += seconds
        self.servers[i]._onTick(0.0)

    def deliver(self, message):
        """Delivers a message and drops the earlier messages on its link.

        Returns False, and does nothing, if the given message is no longer in flight.
        """
        i, j = message["source"], message["dest"]
        notes = [encoded["note"] for _, [encoded] in self.links[i, j]]
        if message["note"] not in notes:
            return False
        for _ in range(notes.index(message["note"])):
            self.links[i, j].popleft()
        if "entries" in message:
            [raw], _ = self.links[i, j][0]
            del raw["entries"][len(message["entries"]) :]
        self.receive(i, j)
        if self.servers[j]._isLeader():
            # Tick the leader, because it commits only on a tick. After a rejection, also advance
            # its clock, because it retries only with its next heartbeat.
            self.tick(j, 0 if message.get("success", True) else HEARTBEAT_SECS)
        return True

    def variables(self, i):
        state = state_of(self.servers[i])
        # Omit lastApplied, because it lags until the follower's next tick.
        del state["lastApplied"]
        return {**state, "log": terms_of(log_of(self.servers[i]).values())}

    def handle_event(self, event):
        i = event["server"]
        before = self.variables(i)
        match event["action"]:
            case "Timeout":
                self.tick(i, 2 * ELECTION_TIMEOUT_SECS + 1)
            case "AppendEntries":
                self.tick(i, HEARTBEAT_SECS)
            case "ClientRequest":
                self.servers[i].submit(event["args"]["v"])
                self.servers[i]._checkCommandsToApply()
            case "Restart":
                self.restart(i)
            case _:
                if not self.deliver(event["message"]):
                    return {"lost": "the library's transport drops reordered and duplicate messages"}
                is_vote = event["action"] == "HandleRequestVoteResponse"
                if not (is_vote or self.sent) and self.variables(i) == before:
                    return {"lost": "the server ignored the message"}
        for message in self.sent:
            self.count += 1
            message["note"] = self.count
            if "entries" in message:
                message["entries"] = terms_of(message["entries"])
        return {"state": self.variables(i), "sent": self.take_sent()}


def terms_of(entries):
    """Returns entries with only their terms, because PySyncObj wraps each command in a call."""
    return [{"term": entry["term"]} for entry in entries]


serve(AdaptedCluster, {"name": "pysyncobj", "version": VERSION}, ["LeaderNoOp"], can=["shorten"])
