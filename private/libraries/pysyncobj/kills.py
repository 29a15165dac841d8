"""Tests the recorder by killing servers after a write and before its trace line.

Usage: kills.py [vote|entry|compaction|idle|dead-majority]

Each killed server replays its journal. With "vote" or "entry", the last restart forgets one of those.
With "compaction", a kill triggers the bug that reproducers/compaction_crash.py shows.
"idle" and "dead-majority" instead record a run without restarts, for `progress`.
"""

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import pysyncobj_trace
from cluster import ELECTION_TIMEOUT_SECS, HEARTBEAT_SECS, Cluster, Id

IDS = ["s1", "s2", "s3"]


class KilledCluster(Cluster):
    delivered = 0  # the number of packets

    def count_effect(self):
        super().count_effect()
        if self.files_at_crash is not None:
            pysyncobj_trace.recorders[self.servers[self.running]].trace.close()

    def step(self, i, act=lambda server: None, seconds=0.0, kill=False):
        """Runs a step of server i. If `kill` is true, the server is killed after its first write."""
        self.begin_step(i, 1 if kill else None)
        act(self.servers[i])
        self.tick(i, seconds)
        if kill:
            assert self.files_at_crash is not None, f"{i} made no write"
            self.restart(i)

    def settle(self, victim=None):
        """Delivers all packets. The victim is killed when it receives entries."""
        while self.delivered < len(self.packets):
            packet = self.packets[self.delivered]
            self.delivered += 1
            i, count = packet.message["dest"], len(packet.message.get("entries", ()))
            kill = i == victim and count > 0
            victim = None if kill else victim
            self.step(i, lambda _: self.transports[i].receive(packet, count), kill=kill)
        assert victim is None, f"{victim} received no entries"

    def elect_s1(self):
        self.step("s1", seconds=ELECTION_TIMEOUT_SECS + 2)
        self.settle()

    def replicate(self, command, victim=None):
        self.step("s1", lambda server: server.submit(command))
        self.step("s1", seconds=HEARTBEAT_SECS)
        self.settle(victim)


def run_idle(cluster):
    cluster.replicate("a")
    for _ in range(20):
        cluster.step("s1", seconds=HEARTBEAT_SECS)
        cluster.settle()


def run_dead_majority(cluster):
    run_idle(cluster)
    # A dead process closes its connections, so the leader stops sending to it.
    for i in IDS[1:]:
        cluster.transports["s1"]._onNodeDisconnected(Id(i))
    for _ in range(12):
        cluster.step("s1", lambda server: server.submit("b"), seconds=HEARTBEAT_SECS)


def run_kills(cluster):
    cluster.replicate("a", victim="s2")
    cluster.replicate("b")
    cluster.step("s1", lambda server: server.submit("c"), kill=True)
    cluster.elect_s1()
    cluster.replicate("d")
    cluster.step("s3", lambda server: server.forceLogCompaction(), kill="compaction" in sys.argv)
    cluster.replicate("e", victim=None if "compaction" in sys.argv else "s3")
    journal = pysyncobj_trace.private(cluster.servers["s2"], "raftLog")
    if "vote" in sys.argv:
        journal.setCurrentTerm(cluster.servers["s2"].raftCurrentTerm, None)
    if "entry" in sys.argv:
        journal.deleteEntriesFrom(len(journal) - 1)
    cluster.restart("s2")


with TemporaryDirectory() as directory:
    pysyncobj_trace.record()
    cluster = KilledCluster(IDS, IDS, ["Compaction"], Path(directory))
    cluster.elect_s1()
    run = {"idle": run_idle, "dead-majority": run_dead_majority}.get(sys.argv[-1], run_kills)
    run(cluster)
