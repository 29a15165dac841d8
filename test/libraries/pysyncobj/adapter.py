"""The adapter of pysyncobj. Its links keep the order of messages: one that is overtaken, or repeated, is lost."""

from pysyncobj.version import VERSION

from adapter_loop import serve
from cluster import Cluster, log_of
from pysyncobj_trace import state_of

# In seconds: more than all heartbeats of a run take, and more than a leader waits between two.
PATIENCE, HEARTBEAT = 1000, 0.11


class Asked(Cluster):
    def __init__(self, ids):
        super().__init__(ids, ids, PATIENCE, batch=2**16, whole=False, folder=None)
        self.count = 0

    def tick(self, i, seconds):
        self.now += seconds
        self.servers[i]._onTick(0.0)

    def deliver(self, message):
        """Returns whether the message was still on its way."""
        i, j = message["source"], message["dest"]
        notes = [told["note"] for _, [told] in self.links[i, j]]
        if message["note"] not in notes:
            return False
        for _ in range(notes.index(message["note"])):
            self.links[i, j].popleft()
        if "entries" in message:
            [theirs], _ = self.links[i, j][0]
            del theirs["entries"][len(message["entries"]) :]
        self.receive(i, j)
        if self.servers[j]._isLeader():
            # It commits when it ticks, and sends what was refused with its next heartbeat.
            self.tick(j, 0 if message.get("success", True) else HEARTBEAT)
        return True

    def variables(self, i):
        state = state_of(self.servers[i])
        del state["lastApplied"]  # a follower applies when it ticks
        return {**state, "log": terms_of(log_of(self.servers[i]).values())}

    def take(self, event):
        i = event["server"]
        before = self.variables(i)
        match event["action"]:
            case "Timeout":
                self.tick(i, 2 * PATIENCE + 1)
            case "AppendEntries":
                self.tick(i, HEARTBEAT)
            case "ClientRequest":
                self.servers[i].take(event["args"]["v"])
                self.servers[i]._checkCommandsToApply()
            case "Restart":
                self.restart(i)
            case _:
                if not self.deliver(event["message"]):
                    return {"lost": "its links keep the order of messages"}
                is_vote = event["action"] == "HandleRequestVoteResponse"
                if not (is_vote or self.sent) and self.variables(i) == before:
                    return {"lost": "the server ignores it"}
        for message in self.sent:
            self.count += 1
            message["note"] = self.count
            if "entries" in message:
                message["entries"] = terms_of(message["entries"])
        return {"state": self.variables(i), "sent": self.take_sent()}


def terms_of(entries):
    """The library wraps a command in a call, so it is not the text that was asked for."""
    return [{"term": entry["term"]} for entry in entries]


serve(Asked, {"name": "pysyncobj", "version": VERSION}, ["LeaderNoOp"], can=["shorten"])
