"""Connects your Raft implementation to `raft-conformance fuzz`.

Fill in each STUB, and then set FILLED_IN. Each method of Server must finish its work before it
returns, without real timers or a real network. docs/reference/adapter-protocol.md in
raft-conformance defines the states and messages.
"""

import json
import os
import sys
import threading
import traceback

# Standard output is reserved for responses, so print() writes to standard error.
responses, sys.stdout = sys.stdout, sys.stderr
# Import your Raft after this line, which adds the root of your repository to the search path.
sys.path.insert(1, os.path.dirname(sys.path[0]))

FILLED_IN = False
# The options that your Raft uses, such as "LeaderNoOp" or "PreVote".
OPTIONS = []
# The actions that a server takes on its own, in the same step as the input that enables them.
DOES = ["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"]


class Server:
    """One of your servers, and the storage that survives its restarts."""

    def __init__(self, server_id, cluster, send):
        """Creates a follower with empty storage. cluster["servers"] lists the IDs of all servers.

        The server's transport must pass each message to `send` instead of delivering it, as in
        send({"type": "RequestVoteResponse", "source": "s1", "dest": "s2", "term": 1, "voteGranted": True}).
        """
        stub("__init__")  # STUB

    def timeout(self):
        """Fires the election timer."""
        stub("timeout")  # STUB

    def heartbeat(self):
        """Fires the leader's heartbeat timer."""
        stub("heartbeat")  # STUB

    def client_request(self, command):
        """Submits a command without waiting for it to commit. Returns False if it is rejected."""
        return stub("client_request")  # STUB

    def receive(self, message):
        """Delivers a message. Returns False if the server drops it without any effect."""
        return stub("receive")  # STUB

    def restart(self):
        """Replaces the server with a new one that has only the old one's storage."""
        stub("restart")  # STUB

    def state(self):
        """Returns the server's variables. Omit any that your Raft does not have.

        For example: {"role": "Leader", "currentTerm": 1, "votedFor": "s1",
        "log": [{"term": 1, "value": "x"}], "commitIndex": 0, "lastApplied": 0,
        "votesGranted": ["s1", "s2"], "nextIndex": {"s2": 1}, "matchIndex": {"s2": 0}}
        """
        return stub("state")  # STUB


# The rest of this file implements the protocol. Basic Raft needs no changes here.

servers, sent = {}, []


def start(cluster):
    """Replaces all servers with new ones, and returns the response to init or reset."""
    if not FILLED_IN:
        return {"refused": "fill in each STUB in raft-adapter/adapter.py, and then set FILLED_IN"}
    for option in cluster["options"]:
        if option not in OPTIONS:
            return {"refused": f"{option} is not implemented"}
    servers.clear()
    for server_id in cluster["servers"]:
        servers[server_id] = Server(server_id, cluster, sent.append)
    return {"ready": True, "does": DOES, "options": OPTIONS}


def step(event):
    """Gives one input to one server, and returns the response."""
    server, action = servers[event["server"]], event["action"]
    sent.clear()
    if action.startswith("Handle"):
        if server.receive(event["message"]) is False:
            return {"lost": "the server dropped the message"}
    elif action == "ClientRequest":
        if server.client_request(event["args"]["v"]) is False:
            return {"refused": "the server rejected the command"}
    elif action in ("Timeout", "BecomePreCandidate"):
        server.timeout()
    elif action == "AppendEntries":
        server.heartbeat()
    elif action == "Restart":
        server.restart()
    else:
        stub(f"a case for {action}")
    return {"state": server.state(), "sent": sent}


def stub(name):
    """Exits after an invalid response, so that `fuzz` blames the adapter and not your Raft."""
    print(f"fill in {name} in raft-adapter/adapter.py", flush=True)
    print("STUB", file=responses, flush=True)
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
