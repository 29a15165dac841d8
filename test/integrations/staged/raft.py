"""Connects myraft.py to the vector runner."""

import os

from myraft import Disk, Raft, give, snapshot


def restore(vector, send):
    """Returns a server in the vector's initial state."""
    before = vector["before"]
    disk = Disk(vector["initialVoters"])
    disk.meta(before["currentTerm"], before["votedFor"])
    if "snapshot" in before:
        snap = before["snapshot"]
        disk.snap.update(index=snap["lastIncludedIndex"], term=snap["lastIncludedTerm"])
        if "configuration" in snap:
            disk.snap["configuration"] = snap["configuration"]
    disk.append(disk.snap["index"] + 1, before["log"])
    raft = Raft(vector["server"], disk, send)
    raft.role, raft.votes = before["role"], set(before.get("votesGranted", []))
    raft.commit, raft.applied = before["commitIndex"], before["lastApplied"]
    raft.next, raft.match = dict(before.get("nextIndex", {})), dict(before.get("matchIndex", {}))
    raft.did_reset = False
    return raft


def play(vector):
    event, sent = vector["input"], []
    raft = restore(vector, sent.append)
    action, args = event["action"], event.get("args", {})
    j = args.get("j")
    leads_j = raft.role == "Leader" and j in raft.peers
    if action == "Restart":
        raft = raft.restarted()
    elif action == "RequestVote":
        if raft.role == "Candidate" and j in raft.peers:
            raft.ask(j)
    elif action == "AppendEntries":
        if leads_j and raft.base < raft.next[j] <= raft.last - args["n"] + 1:
            raft.replicate(j, args["n"])
    elif action == "InstallSnapshot":
        if leads_j and raft.next[j] <= raft.base:
            raft.replicate(j)
    else:
        if "message" in event:
            event = dict(event, message=dict(event["message"], note=[None, 0]))
        give(raft, event)
        sent = [m for m in sent if m["type"].endswith("Response")]
    disk = raft.disk
    return dict(
        after=raft.state(),
        sent=sent,
        applied=raft.did_apply,
        electionTimerReset=None if os.environ.get("RESETS") == "none" else raft.did_reset,
        durable=dict(
            currentTerm=disk.term,
            votedFor=disk.vote,
            log=disk.log(),
            deleted=disk.deleted,
            snapshot=snapshot(disk.snap),
        ),
    )
