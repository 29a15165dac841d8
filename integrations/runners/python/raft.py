"""Connects the test vector runner to the Raft server in examples/adapters/raft.py.

This module shows how to test an implementation whose state cannot be set directly: it reaches a
vector's starting state by replaying the inputs in the vector's `run`.

Set RAFT_BUG=CommitsOldTerm to inject the bug from Figure 8 of the Raft paper.
"""

from pathlib import Path
from runpy import run_path

example = run_path(str(Path(__file__).resolve().parents[3] / "examples/adapters/raft.py"))


def handle_input(server, step):
    """Applies one input to the server and returns the messages to compare.

    These are the response to a received message, or the request that the input explicitly asks
    for. Any other requests that the server sends are dropped.
    """
    action, args, is_leader = step["action"], step.get("args"), server.role == "Leader"
    if "message" in step:
        return [m for m in server.receive(step["message"]) if m["type"].endswith("Response")]
    if action == "RequestVote" and server.role == "Candidate" and args["j"] in server.peers:
        return [server.request_vote(args["j"])]
    if action == "AppendEntries" and is_leader and args["j"] in server.peers:
        request = server.append_entries(args["j"])
        if args["n"] <= len(request["entries"]):
            return [{**request, "entries": request["entries"][: args["n"]]}]
    elif action == "Timeout" and not is_leader:
        server.timeout()
    elif action == "ClientRequest" and is_leader:
        server.client_request(args["v"])
    elif action == "Restart":
        server.restart()
    return []


def play(vector):
    server = example["Server"](vector["server"], vector["servers"])
    for step in vector["run"]:
        handle_input(server, step)
    server.timer_was_reset = False
    sent = handle_input(server, vector["input"])
    after = example["state_of"](server)
    return {"after": after, "sent": sent, "electionTimerReset": server.timer_was_reset}
