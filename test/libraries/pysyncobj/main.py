"""Runs servers of the released package pysyncobj by a random schedule, and logs what they do.

The trace goes to standard output, in the format raft-trace. It follows from the arguments alone.
"""

import argparse
import json
import random
import sys
from tempfile import TemporaryDirectory

from pysyncobj.version import VERSION

from cluster import Cluster, Id
from pysyncobj_trace import private


def receive(cluster, i, j):
    messages = cluster.receive(i, j)
    if not messages:
        return None
    *first, message = messages
    if message["type"] == "TimeoutNowRequest":
        return tick(cluster, j, told=message)  # where the server does as it is told
    for one in first:
        write({"server": j, "action": "Handle" + one["type"], "message": one})
    line = {"server": j, "action": "Handle" + message["type"], "message": message}
    sent = cluster.take_sent()
    # A request of an earlier term is not answered at all, nor is a vote refused. By the paper both
    # are, so that is as if the answer were lost: what was sent is left out.
    unanswered = message["type"].endswith("Request") and not sent
    return line if unanswered else {**line, "sent": sent}


def tick(cluster, i, compacts=False, crashes=False, told=None):
    """What a server does by itself: it stands for election, or commits, applies and sends.

    compacts: whether it takes a snapshot if it has applied anything
    crashes: whether it does not get to the end of that
    told: the message that tells it to stand for election at once, if one has arrived
    """
    server = cluster.servers[i]

    def known():
        names = ("raftCurrentTerm", "raftCommitIndex", "raftLastApplied")
        return [private(server, name) for name in names]

    cluster.now += 0.11  # more than a leader waits between two heartbeats
    before = known()
    server._onTick(0.0)
    term, commit, applied = (b - a for a, b in zip(before, known()))
    # Who knows no leader, or is in a later term, does not obey: the message counts as lost.
    obeys = told is not None and term > 0 and told["term"] == before[0]
    # The log keeps the last entry applied, so that one is told as applied behind the snapshot.
    compacted = compacts and applied > 0 and cluster.compact(i, crashes)
    sent = cluster.take_sent()
    types = {one["type"] for one in sent}
    happened = {
        "HandleTimeoutNowRequest": obeys,
        "Timeout": term and not obeys,
        "RequestVote": term and sent,
        "AdvanceCommitIndex": commit,
        "ApplyEntry": applied > (1 if compacted else 0),
        "AppendEntries": "AppendEntriesRequest" in types,
        "InstallSnapshot": "InstallSnapshotRequest" in types,
    }
    actions = [name for name, did in happened.items() if did]
    if compacted:
        actions += ["TakeSnapshot", "ApplyEntry"]
    received = {"message": told} if obeys else {}
    line = {"server": i, "actions": actions, **received, "sent": sent}
    if compacts and applied > 0 and crashes:
        write(line)
        return restart(cluster, i)
    return line if actions else None


def ask(cluster, i, command):
    server = cluster.servers[i]
    server.take(command)
    server._checkCommandsToApply()
    sent = cluster.take_sent()
    return {"server": i, "action": "ClientRequest", "sent": sent}


def change(cluster, i, j, waits):
    action = cluster.change(i, j, waits)
    if action is None:
        return None
    return {"server": i, "action": action, "args": {"j": j}, "sent": cluster.take_sent()}


def transfer(cluster, i, j):
    """A leader goes on leading, and taking commands, whether the other server takes over or not."""
    cluster.servers[i].transferLeadership(Id(j))
    sent = cluster.take_sent()
    actions = ["TransferLeadership", "TimeoutNow", "AbortTransfer"]
    return {"server": i, "actions": actions, "args": {"j": j}, "sent": sent} if sent else None


def restart(cluster, i):
    cluster.restart(i)
    return {"server": i, "action": "Restart", "sent": cluster.take_sent()}


def happen(cluster, options, choose, waits, command):
    """Lets one thing happen. Returns the line that tells it, but for the state; None if no server
    did anything.

    waits: whether the membership changes only when the last change is committed"""
    busy = [link for link, messages in cluster.links.items() if messages]
    leaders = [i for i in cluster.ids if cluster.servers[i]._isLeader()]
    kind = choose.random()
    if kind < 0.6 and busy:
        return receive(cluster, *choose.choice(busy))
    if kind < 0.9:
        i = choose.choice(cluster.ids)
        if not cluster.is_member(i):
            return None  # it would stand for election, although it has not joined yet
        compacts = options.snapshots and choose.random() < 0.3
        crashes = compacts and options.restarts and choose.random() < 0.01
        return tick(cluster, i, compacts, crashes)
    if kind < 0.97 and leaders and options.transfers and choose.random() < 0.1:
        i = choose.choice(leaders)
        return transfer(cluster, i, choose.choice([j for j in cluster.ids if j != i]))
    if kind < 0.97 and leaders:
        changes = options.changes and choose.random() < 0.2
        i = choose.choice(leaders)
        if changes:
            return change(cluster, i, choose.choice([j for j in cluster.ids if j != i]), waits)
        return ask(cluster, i, command)
    if kind < 0.98 and options.restarts:
        return restart(cluster, choose.choice(cluster.ids))
    i, j = choose.sample(cluster.ids, 2)
    (cluster.disconnect if (i, j) in cluster.connected else cluster.connect)(i, j)
    return None


def write(value):
    print(json.dumps(value, separators=(",", ":")))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--steps", type=int, default=1000, help="lines of the trace")
    parser.add_argument("--servers", type=int, default=3)
    parser.add_argument("--batch", type=int, default=150, help="bytes of commands in a message")
    parser.add_argument("--restarts", action="store_true", help="servers crash and restart, too")
    parser.add_argument("--snapshots", action="store_true", help="servers compact their logs")
    parser.add_argument("--files", action="store_true", help="servers keep journals in files")
    parser.add_argument("--transfers", action="store_true", help="of leadership, as of 0.3.17")
    parser.add_argument("--changes", action="store_true", help="of the membership, from three on")
    options = parser.parse_args()
    if options.snapshots and options.restarts and not options.files:
        parser.error("--snapshots with --restarts needs --files: a snapshot in memory is lost")
    if options.changes and options.restarts:
        parser.error("--changes with --restarts: a server starts with the members that it is told")
    if options.changes and options.servers < 4:
        parser.error("--changes needs --servers 4 or more: three are members from the start")
    ids = [f"s{k + 1}" for k in range(options.servers)]
    voters = ids[:3] if options.changes else ids
    write(
        {
            "format": "raft-trace",
            "version": 1,
            "servers": ids,
            **({"initialVoters": voters} if options.changes else {}),
            "implementation": {"name": "pysyncobj", "version": VERSION},
            "options": [
                "LeaderNoOp",
                *(["Compaction"] if options.snapshots else []),
                *(["SingleServerChanges"] if options.changes else []),
                *(["LeadershipTransfer"] if options.transfers else []),
                *(["ConfigurationAppliedLate"] if options.files else []),
            ],
            "network": "ordered",
            "seed": options.seed,
            "note": " ".join(sys.argv[1:]),
        }
    )
    with TemporaryDirectory() as folder:
        run(options, ids, voters, folder if options.files else None)


def run(options, ids, voters, folder):
    random.seed(options.seed)  # pysyncobj draws its election timeouts from it
    choose = random.Random(options.seed)
    # Some runs see many leaders, others one whose links break again and again.
    patience = choose.choice((1, 3, 6))
    # Mostly a snapshot arrives as a whole, or few runs would get further than to the first one.
    whole = options.snapshots and choose.random() < 0.8
    # Mostly whoever changes the membership waits until the last change is committed.
    waits = options.changes and choose.random() < 0.8
    cluster = Cluster(ids, voters, patience, options.batch, whole, folder)
    logged = 0
    while logged < options.steps:
        line = happen(cluster, options, choose, waits, f"v{logged}")
        if line is not None:
            write({**line, "state": cluster.observe(line["server"])})
            logged += 1


main()
