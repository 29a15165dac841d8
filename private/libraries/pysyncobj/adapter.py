"""The adapter for PySyncObj. See docs/reference/adapter-protocol.md."""

import json
import os
import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from pysyncobj.version import VERSION

import pysyncobj_trace
from cluster import ELECTION_TIMEOUT_SECS, HEARTBEAT_SECS, Cluster, Id
from pysyncobj_trace import entries_from, entry_of, private, save_changes, state_of, voters_after, voters_of

OPTIONS = ["LeaderNoOp", "LeadershipTransfer", "SingleServerChanges", "ProgressReset", "Compaction"]
READY = {
    "ready": True,
    "implementation": {"name": "pysyncobj", "version": VERSION},
    "does": [
        *("UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry"),
        *("RequestVote", "AppendEntries", "InstallSnapshot"),
    ],
    # The library has no learners, and a leader cannot remove itself.
    "mayDecline": ["AddLearner", "RemoveServer"],
    "network": "ordered",
    "can": ["crash", "meanwhile", "shorten"],
}


def with_plain_commands(entries):
    """Returns trace entries with the client's commands instead of the calls that wrap them."""
    return [{**entry, "value": json.loads(entry["value"])[1][0]} if entry.get("value") else entry for entry in entries]


class Run:
    """Translates between the adapter protocol and one cluster."""

    def __init__(self, ids, voters, options):
        self.directory = TemporaryDirectory()
        self.transfer_targets = {}
        self.voters_at = {(1, 0): voters}  # the voters in effect at each raw (index, term)
        voters_after.clear()
        if traces := os.environ.get("RAFT_TRACE"):
            shutil.rmtree(traces, ignore_errors=True)
        pysyncobj_trace.record(joining=[i for i in ids if i not in voters])
        self.cluster = Cluster(ids, voters, options, Path(self.directory.name))

    def close(self):
        pysyncobj_trace.stop()
        self.cluster.destroy()
        self.directory.cleanup()

    def handle(self, event):
        """Returns the response to an event."""
        cluster, i, crash_point = self.cluster, event["server"], event.get("crash")
        first_packet = len(cluster.packets)
        if crash_point:
            # The recorder delays sends until the end of a step, which would hide a late write.
            pysyncobj_trace.stop()
        cluster.begin_step(i, crash_point)
        if refusal := self.receive(event["message"]) if "message" in event else self.perform(i, event):
            return refusal
        if "meanwhile" in event:
            self.receive(event["meanwhile"])
        self.save_voters(cluster.servers[i])
        if crash_point:
            cluster.restart(i)
        server = cluster.servers[i]
        return {
            "state": self.state(server),
            "sent": [self.envelope(packet) for packet in cluster.packets[first_packet:]],
            "executed": server.executed,
            "digest": str(server.checksum),
        }

    def receive(self, message):
        """Delivers a message. Returns a response only if the message is lost."""
        i, packet = message["dest"], self.cluster.packets[message["note"]]
        server, transport = self.cluster.servers[i], self.cluster.transports[i]
        sender = self.cluster.servers[message["source"]]
        # A removed server counts its own vote, but the TCP transport keeps it from the other voters.
        is_shut_out = sender.selfNode not in server.otherNodes and not self.is_voter(sender)
        if transport.is_lost(packet) or (message["type"] == "RequestVoteRequest" and is_shut_out):
            return {"lost": "the connection was closed"}
        term = server.raftCurrentTerm
        transport.receive(packet, len(message.get("entries", ())))
        self.cluster.tick(i)
        if message["type"] == "TimeoutNowRequest" and server.raftCurrentTerm == term <= message["term"]:
            return {"lost": "a server ignores TimeoutNow unless it knows the sender as its leader"}
        return None

    def perform(self, i, event):
        """Gives a server an input other than a message. Returns a response only if it is refused."""
        server, args = self.cluster.servers[i], event.get("args", {})
        seconds, errors = 0.0, []

        def on_result(_, error):
            errors.append(error)

        match event["action"]:
            case "Timeout":
                seconds = ELECTION_TIMEOUT_SECS + 2
            case "AppendEntries" | "InstallSnapshot":
                seconds = HEARTBEAT_SECS
            case "ClientRequest":
                self.cluster.submit(i, args["v"])
            case "Restart":
                self.cluster.restart(i)
            case "TakeSnapshot":
                server.forceLogCompaction()
            case "AddServer":
                server.addNodeToCluster(Id(args["j"]), on_result)
            case "RemoveServer":
                server.removeNodeFromCluster(Id(args["j"]), on_result)
            # The library has no pending transfers: it sends TimeoutNow at once or denies the request.
            case "TransferLeadership":
                self.transfer_targets[i] = Id(args["j"])
            case "AbortTransfer":
                del self.transfer_targets[i]
            case "TimeoutNow":
                server.transferLeadership(self.transfer_targets[i], on_result)
            case action:
                return {"refused": f"the library has no {action}"}
        self.cluster.tick(i, seconds)
        return {"refused": f"the library returned FAIL_REASON {errors[0]}"} if any(errors) else None

    def save_voters(self, server):
        """Saves the voters in effect at each entry that the server has just appended as leader."""
        voters = None
        for entry in private(server, "raftLog")[:]:
            if entry[1:] not in self.voters_at:
                save_changes(server, [entry])
            voters = self.voters_at.setdefault(entry[1:], voters_after.get(entry[1:], voters))

    def is_voter(self, server, position=-1):
        """Returns True if the server is a voter as of the entry at a position in its log."""
        return server.selfNode.id in self.voters_at[private(server, "raftLog")[position][1:]]

    def configuration(self, server, voters, position):
        """Returns a configuration. The library always counts the server itself, so its log decides that."""
        return {"voters": [j for j in voters if j != server.selfNode.id or self.is_voter(server, position)]}

    def state(self, server):
        state = state_of(server)
        covered = state.get("snapshot", {}).get("lastIncludedIndex", 0)
        state["log"] = with_plain_commands(map(entry_of, entries_from(server, covered + 2)))
        if server.conf.dynamicMembershipChange:
            state["configuration"] = self.configuration(server, voters_of(server), -1)
            if covered > 0:
                dumped = sorted(node.id for node in private(server, "serializer").deserialize()[3])
                state["snapshot"]["configuration"] = self.configuration(server, dumped, 1)
        return state

    @staticmethod
    def envelope(packet):
        message = {**packet.message, "note": packet.number}
        if "entries" in message:
            message["entries"] = with_plain_commands(message["entries"])
        return message


def options_for(requested):
    """Returns the options that a cluster uses. The library cannot turn off the added ones."""
    used = {*requested, "LeaderNoOp"}
    if "SingleServerChanges" in used:
        used.add("ProgressReset")
    return [option for option in OPTIONS if option in used]


def main():
    run = None
    for line in sys.stdin:
        request = json.loads(line)
        if "init" in request:
            init = request["init"]
        if "event" in request:
            response = run.handle(request["event"])
        elif unsupported := [option for option in init["options"] if option not in OPTIONS]:
            response = {"refused": f"the library has no {unsupported[0]}"}
        else:
            if run:
                run.close()
            options = options_for(init["options"])
            run = Run(init["servers"], init.get("initialVoters", init["servers"]), options)
            response = {**READY, "options": options}
        print(json.dumps(response), flush=True)


main()
