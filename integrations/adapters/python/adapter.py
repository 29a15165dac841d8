"""Connects your Raft implementation to `raft-conformance fuzz`.

Fill in each STUB, and then set FILLED_IN. Each method of Server must finish its work before it
returns, without real timers or a real network. docs/reference/adapter-protocol.md in
raft-conformance defines the states and messages.
"""

import json
import math
import os
import sys
import threading
import traceback

# Standard output is reserved for responses, so print() writes to standard error.
responses, sys.stdout = sys.stdout, sys.stderr
# Import your Raft after this line, which adds the root of your repository to the search path.
sys.path.insert(1, os.path.dirname(sys.path[0]))

FILLED_IN = False
# The options that your Raft uses, such as "LeaderNoOp", "Compaction" or "SingleServerChanges".
OPTIONS = []
# The actions that a server takes on its own, in the same step as the input that enables them.
DOES = [
    "UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote",
    "AppendEntries", "RequestPreVote", "BecomeCandidate", "LeaderContactLapsed",
    "InstallSnapshot", "AppendNewConfiguration", "StepDown",
]
# The requests that a server may reject, and the actions that it may postpone.
MAY_DECLINE = ["AddLearner", "RemoveLearner"]


class Server:
    """One of your servers, and the storage that survives its restarts."""

    def __init__(self, server_id, cluster, host):
        """Creates a follower with empty storage, and starts its election timer. cluster["servers"]
        lists the IDs of all servers, and cluster["initialVoters"], if present, those of the first
        configuration. See Host below.
        """
        stub("__init__")  # STUB

    def timeout(self):
        """Fires the election timer."""
        stub("timeout")  # STUB

    def heartbeat(self):
        """Fires the leader's heartbeat timer."""
        stub("heartbeat")  # STUB

    def client_request(self, command):
        """Submits a command without waiting for it to commit. Returns False if it is rejected.
        If your Raft later tells the client the outcome, pass that to one of the host's report methods.
        """
        return stub("client_request")  # STUB

    def receive(self, message):
        """Delivers a message. Returns False if the server drops it without any effect."""
        return stub("receive")  # STUB

    def restart(self):
        """Replaces the server with a new one that has only the old one's storage and host."""
        stub("restart")  # STUB

    def state(self):
        """Returns the server's variables. Omit any that your Raft does not have.

        For example: {"role": "Leader", "currentTerm": 1, "votedFor": "s1",
        "log": [{"term": 1, "value": "x"}], "commitIndex": 0, "lastApplied": 0,
        "votesGranted": ["s1", "s2"], "nextIndex": {"s2": 1}, "matchIndex": {"s2": 0}}
        """
        return stub("state")  # STUB

    def commands(self):
        """Returns every command that the state machine has executed, in order. A snapshot must
        include this list, and an InstallSnapshotRequest can carry it in its "note".
        """
        return stub("commands")  # STUB

    # The remaining stubs are called only with the options that they name. With Compaction, add
    # "snapshot" to the state. Its lastIncludedIndex and lastIncludedTerm start at 0. With
    # membership changes, add "configuration" to the state, and also to its snapshot and to each
    # InstallSnapshotRequest. A configuration entry executes no command. If your Raft uses a
    # configuration only once it is applied, also list ConfigurationAppliedLate.
    #
    # PreVote needs no further stub. During a pre-vote, report the role "PreCandidate", and the
    # pre-votes in "votesGranted". A PreVoteRequest has the next term, and so does a PreVoteResponse
    # that grants it. With PreVote or CheckQuorum, a follower may trust its leader until its
    # election timer fires. Only if a separate clock ends that trust, remove LeaderContactLapsed
    # from the list of actions above, and add a case below that advances this clock.

    def take_snapshot(self):
        """Takes a snapshot at lastApplied, and compacts the log (Compaction). Returns False if the
        server rejects the request.
        """
        return stub("take_snapshot")  # STUB

    def add_server(self, server_id):
        """Proposes to add a voter (SingleServerChanges). Returns False if the server rejects the
        request.
        """
        return stub("add_server")  # STUB

    def remove_server(self, server_id):
        """Proposes to remove a voter (SingleServerChanges). Returns False if the server rejects the
        request.
        """
        return stub("remove_server")  # STUB

    def change_configuration(self, voters):
        """Proposes a new set of voters (JointConsensus). Returns False if the server rejects the
        request.
        """
        return stub("change_configuration")  # STUB


# The rest of this file implements the protocol. Only further options need changes here.


class Host:
    """A server's network, disk and clock. Your Raft must use it for every send, durable write and
    timer.
    """

    def __init__(self):
        self.sent, self.timers, self.election_timer_reset = [], set(), False
        self.results = {}
        self.effects_left = math.inf  # The number of writes and sends until the server crashes.
        self.last_effect = None  # The server's last use of this host in this step, in words.

    def send(self, message):
        """Reports a message instead of delivering it. For example: {"type": "RequestVoteResponse",
        "source": "s1", "dest": "s2", "term": 1, "voteGranted": True}
        """
        if self._take_effect("sent a message"):
            self.sent.append(message)

    def report_result(self, command, succeeded):
        """Reports that a client is told that its command is committed, or that the entry which this
        server appended for it never will be.
        """
        self._report("succeeded" if succeeded else "failed", command)

    def report_value(self, command, value):
        """Reports a success along with the client's value. A command must return the one that was
        executed before it, or None.
        """
        self._report("succeeded", {"command": command, "value": value})

    def report_unknown(self, command):
        """Reports that a client is told that the outcome is unknown. If your servers answer every
        client, add "answers" to "can" in start.
        """
        self._report("unknown", command)

    def may_write(self):
        """Returns False if the server has crashed earlier in this step. Call it once before each
        atomic write, and skip the write if it returns False. The server still runs to the end of
        the step, so it must read its storage only when it restarts.
        """
        return self._take_effect("wrote to storage")

    def start_timer(self, name):
        """Starts or resets the "election" or "heartbeat" timer. A timer fires only once, so its
        handler must start it again.
        """
        check_timer(name)
        self.last_effect = "started a timer"
        self.timers.add(name)
        self.election_timer_reset |= name == "election"

    def stop_timer(self, name):
        """Cancels a timer, if it is pending."""
        check_timer(name)
        if name in self.timers:
            self.last_effect = "stopped a timer"
            self.timers.remove(name)

    def _report(self, outcome, result):
        self.last_effect = "reported a result"
        if self.effects_left > 0:
            self.results.setdefault(outcome, []).append(result)

    def _take_effect(self, effect):
        self.last_effect = effect
        self.effects_left -= 1
        return self.effects_left >= 0


def check_timer(name):
    if name not in ("election", "heartbeat"):
        misuse(f"{name} is not a timer. Use election or heartbeat.")


servers = {}  # Each server and its host, by ID.


def start(cluster):
    """Replaces all servers with new ones, and returns the response to init or reset."""
    if not FILLED_IN:
        return {"refused": "fill in each STUB in raft-adapter/adapter.py, and then set FILLED_IN"}
    for option in cluster["options"]:
        if option not in OPTIONS:
            return {"refused": f"{option} is not implemented"}
    servers.clear()
    for server_id in cluster["servers"]:
        host = Host()
        servers[server_id] = Server(server_id, cluster, host), host
    return {"ready": True, "does": DOES, "options": OPTIONS, "mayDecline": MAY_DECLINE, "can": ["crash"]}


def give(server, host, event):
    """Gives an input other than Restart to a server. Returns False if it is not accepted."""
    action, args = event["action"], event.get("args")
    if action in ("Timeout", "BecomePreCandidate"):
        host.stop_timer("election")
        server.timeout()
        return True
    if action in ("AppendEntries", "InstallSnapshot"):
        host.stop_timer("heartbeat")
        server.heartbeat()
        return True
    if action.startswith("Handle"):
        return server.receive(event["message"])
    if action == "ClientRequest":
        return server.client_request(args["v"])
    if action == "TakeSnapshot":
        return server.take_snapshot()
    if action == "AddServer":
        return server.add_server(args["j"])
    if action == "RemoveServer":
        return server.remove_server(args["j"])
    if action == "ChangeConfiguration":
        return server.change_configuration(args["newVoters"])
    return False if action in MAY_DECLINE else stub(f"a case for {action}")


def decline(host, event, has_changed):
    """Returns the response to an input that was not accepted. That response would hide any effect."""
    if host.last_effect or has_changed:
        name = "receive" if "message" in event else event["action"]
        effect = host.last_effect or "changed its state"
        misuse(
            f"{name} returned false, but the server {effect}. "
            "Return false only for an input that has no effect."
        )
    if "message" in event:
        return {"lost": "the server dropped the message"}
    return {"refused": "the server rejected the request"}


def step(event):
    """Runs one event, and returns the response."""
    server, host = servers[event["server"]]
    if host.sent:
        misuse("a server sent a message outside its step. Finish all work before returning.")
    before = json.dumps(server.state())
    host.last_effect, host.election_timer_reset = None, False
    host.effects_left = event.get("crash", math.inf)
    is_restart = event["action"] == "Restart"
    if not is_restart and give(server, host, event) is False:
        return decline(host, event, json.dumps(server.state()) != before)
    if is_restart or "crash" in event:
        host.timers, host.effects_left = set(), math.inf
        server.restart()
    commands = server.commands()
    sent, host.sent = host.sent, []
    results, host.results = host.results, {}
    return {
        "state": server.state(),
        "sent": sent,
        "timers": sorted(host.timers),
        "electionTimerReset": host.election_timer_reset,
        "digest": json.dumps(commands),
        "executed": commands[-1] if commands else None,
        **({"results": results} if results else {}),
    }


def stub(name):
    """Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft."""
    print(f"fill in {name} in raft-adapter/adapter.py", flush=True)
    print("STUB", file=responses, flush=True)
    os._exit(2)


def misuse(message):
    """Exits after telling `fuzz` that the adapter broke a rule of this file."""
    print(f"MISUSE: {message}", file=responses, flush=True)
    os._exit(2)


def crash(kind, error, stack):
    """Prints a stack trace and exits, even if other threads are still running."""
    traceback.print_exception(kind, error, stack)
    sys.stderr.flush()
    os._exit(1)


def main():
    sys.excepthook = crash
    threading.excepthook = lambda args: crash(*args[:3])
    cluster = None
    for line in sys.stdin.buffer:
        request = json.loads(line)
        cluster = request.get("init", cluster)
        response = step(request["event"]) if "event" in request else start(cluster)
        print(json.dumps(response), file=responses, flush=True)


if __name__ == "__main__":
    main()
