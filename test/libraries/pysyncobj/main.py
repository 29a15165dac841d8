"""Runs a PySyncObj cluster on a random schedule and prints its trace to standard output.

The same arguments always produce the same trace.
"""

import argparse
import json
import random
import sys
from tempfile import TemporaryDirectory

from pysyncobj.version import VERSION

from cluster import Cluster, Id
from pysyncobj_trace import index_of, private


def receive(cluster, i, j):
    messages = cluster.receive(i, j)
    if not messages:
        return None
    *first, message = messages
    if message["type"] == "TimeoutNowRequest":
        return tick(cluster, j, timeout_now=message)  # tick to start the election
    for m in first:
        write({"server": j, "action": "Handle" + m["type"], "message": m})
    line = {"server": j, "action": "Handle" + message["type"], "message": message}
    sent = cluster.take_sent()
    # PySyncObj does not respond to a request from an earlier term or to a vote request that it
    # denies. In the paper, a server responds to both, so omit `sent` to treat the response as lost.
    has_no_response = message["type"].endswith("Request") and not sent
    return line if has_no_response else {**line, "sent": sent}


def tick(cluster, i, compacts=False, crashes=False, timeout_now=None):
    """Ticks server i, which may start an election, commit, apply entries, or send requests.

    Args:
        compacts: Whether the server takes a snapshot if it applies any entries.
        crashes: Whether the server crashes during that compaction.
        timeout_now: The TimeoutNow request that the server just received, if any.

    Returns:
        The trace line without its state, or None if the server did nothing.
    """
    server = cluster.servers[i]

    def progress():
        names = ("raftCurrentTerm", "raftCommitIndex", "raftLastApplied")
        return [private(server, name) for name in names]

    cluster.now += 0.11  # seconds, slightly more than the heartbeat interval
    before = progress()
    server._onTick(0.0)
    term, commit, applied = (b - a for a, b in zip(before, progress()))
    # A server ignores TimeoutNow if it knows no leader or its own term is higher than the
    # request's. The trace then treats the request as lost.
    obeys = timeout_now is not None and term > 0 and timeout_now["term"] == before[0]
    # Compaction keeps the last applied entry in the log, so the trace shows that entry being
    # applied after the snapshot.
    compacted = compacts and applied > 0 and cluster.compact(i, crashes)
    sent = cluster.take_sent()
    types = {m["type"] for m in sent}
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
    received = {"message": timeout_now} if obeys else {}
    line = {"server": i, "actions": actions, **received, "sent": sent}
    if compacts and applied > 0 and crashes:
        # The crash interrupts this step, so only the term is certain.
        write({**line, "state": {"currentTerm": before[0] + term}})
        return restart(cluster, i)
    return line if actions else None


def client_request(cluster, i, command):
    server = cluster.servers[i]
    server.submit(command)
    server._checkCommandsToApply()
    sent = cluster.take_sent()
    return {"server": i, "action": "ClientRequest", "sent": sent}


def change(cluster, i, j, waits):
    action = cluster.change(i, j, waits)
    if action is None:
        return None
    return {"server": i, "action": action, "args": {"j": j}, "sent": cluster.take_sent()}


def transfer(cluster, i, j):
    """Asks leader i to transfer leadership to j. Leader i keeps accepting commands meanwhile."""
    cluster.servers[i].transferLeadership(Id(j))
    sent = cluster.take_sent()
    actions = ["TransferLeadership", "TimeoutNow", "AbortTransfer"]
    return {"server": i, "actions": actions, "args": {"j": j}, "sent": sent} if sent else None


def restart(cluster, i):
    cluster.restart(i)
    return {"server": i, "action": "Restart", "sent": cluster.take_sent()}


def random_step(cluster, options, rng, waits, command):
    """Performs one random event and returns its trace line, without the state.

    Returns None if no server took a step. If `waits` is true, a membership change is requested
    only after the previous change is committed.
    """
    busy = [link for link, messages in cluster.links.items() if messages]
    leaders = [i for i in cluster.ids if cluster.servers[i]._isLeader()]
    kind = rng.random()
    if kind < 0.6 and busy:
        return receive(cluster, *rng.choice(busy))
    if kind < 0.9:
        i = rng.choice(cluster.ids)
        if not cluster.is_member(i):
            return None  # do not tick a non-member, which could start an election
        compacts = options.snapshots and rng.random() < 0.3
        crashes = compacts and options.restarts and rng.random() < 0.01
        return tick(cluster, i, compacts, crashes)
    if kind < 0.97 and leaders and options.transfers and rng.random() < 0.1:
        i = rng.choice(leaders)
        return transfer(cluster, i, rng.choice([j for j in cluster.ids if j != i]))
    if kind < 0.97 and leaders:
        changes = options.changes and rng.random() < 0.2
        i = rng.choice(leaders)
        if changes:
            return change(cluster, i, rng.choice([j for j in cluster.ids if j != i]), waits)
        return client_request(cluster, i, command)
    if kind < 0.98 and options.restarts:
        return restart(cluster, rng.choice(cluster.ids))
    i, j = rng.sample(cluster.ids, 2)
    (cluster.disconnect if (i, j) in cluster.connected else cluster.connect)(i, j)
    return None


def write(value):
    print(json.dumps(value, separators=(",", ":")))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--steps", type=int, default=1000, help="number of trace lines")
    parser.add_argument("--servers", type=int, default=3)
    parser.add_argument("--batch", type=int, default=150, help="maximum command bytes per message")
    parser.add_argument("--restarts", action="store_true", help="crash and restart servers")
    parser.add_argument("--snapshots", action="store_true", help="take snapshots and compact logs")
    parser.add_argument("--files", action="store_true", help="store journals in files")
    parser.add_argument("--transfers", action="store_true", help="transfer leadership (requires 0.3.17)")
    parser.add_argument("--changes", action="store_true", help="change membership, starting with 3 voters")
    options = parser.parse_args()
    if options.snapshots and options.restarts and not options.files:
        parser.error("--snapshots with --restarts requires --files, because a restart loses in-memory snapshots")
    if options.changes and options.restarts:
        parser.error("--changes cannot be used with --restarts, because a restarted server uses its initial membership")
    if options.changes and options.servers < 4:
        parser.error("--changes requires --servers 4 or more, because the cluster starts with 3 voters")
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
    with TemporaryDirectory() as directory:
        run(options, ids, voters, directory if options.files else None)


def run(options, ids, voters, directory):
    random.seed(options.seed)  # PySyncObj uses the global generator for election timeouts
    rng = random.Random(options.seed)
    # Short timeouts produce many leaders. Long timeouts keep one leader through many link failures.
    election_timeout_secs = rng.choice((1, 3, 6))
    # Usually deliver each snapshot in one step. Otherwise, a known bug with partial chunks would
    # appear in most runs and hide other bugs.
    atomic_snapshots = options.snapshots and rng.random() < 0.8
    # Usually wait for each membership change to commit before requesting the next.
    waits = options.changes and rng.random() < 0.8
    cluster = Cluster(ids, voters, election_timeout_secs, options.batch, atomic_snapshots, directory)
    logged = 0
    while logged < options.steps:
        line = random_step(cluster, options, rng, waits, f"v{logged}")
        if line is not None:
            _, index, term = private(cluster.servers[line["server"]], "raftLog")[-1]
            end = {"lastLogIndex": index_of(index), "lastLogTerm": term}
            write({**line, "state": cluster.observe(line["server"]) | end})
            logged += 1


main()
