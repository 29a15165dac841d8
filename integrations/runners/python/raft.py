"""What the runner needs of a Raft whose state cannot be set: here, of examples/adapters/raft.py.

RAFT_BUG=CommitsOldTerm puts a bug into it.
"""

from pathlib import Path
from runpy import run_path

example = run_path(str(Path(__file__).resolve().parents[3] / "examples/adapters/raft.py"))


def take(server, step):
    """One input. Gives the answer, or the request that is asked for; no other requests."""
    action, args, leads = step["action"], step.get("args"), server.role == "Leader"
    if "message" in step:
        return [m for m in server.receive(step["message"]) if m["type"].endswith("Response")]
    if action == "RequestVote" and server.role == "Candidate" and args["j"] in server.peers:
        return [server.request_vote(args["j"])]
    if action == "AppendEntries" and leads and args["j"] in server.peers:
        request = server.append_entries(args["j"])
        if args["n"] <= len(request["entries"]):
            return [{**request, "entries": request["entries"][: args["n"]]}]
    elif action == "Timeout" and not leads:
        server.timeout()
    elif action == "ClientRequest" and leads:
        server.client_request(args["v"])
    elif action == "Restart":
        server.restart()
    return []


def play(vector):
    server = example["Server"](vector["server"], vector["servers"])
    for step in vector["run"]:
        take(server, step)
    sent = take(server, vector["input"])
    return {"after": example["state_of"](server), "sent": sent}
