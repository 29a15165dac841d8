"""Connects myraft.py to `fuzz`. README.md lists the settings."""

import json
import os
import sys

import designs
from myraft import Disk, give

Raft = getattr(designs, os.environ.get("DESIGN", "Raft"))
REFUSED = os.environ.get("REFUSE", "").split()


class Crash(Exception):
    pass


class Cluster:
    def __init__(self, init):
        self.servers, self.sent, self.effects_left = {}, [], None
        for server in init["servers"]:
            disk = Disk(init.get("initialVoters", init["servers"]))
            disk.wrote = self.count_effect
            self.servers[server] = Raft(server, disk, self.send)

    def count_effect(self):
        if self.effects_left is not None:
            self.effects_left -= 1
            if self.effects_left <= 0:
                raise Crash

    def send(self, message):
        self.sent.append(message)
        self.count_effect()

    def step(self, event):
        if event["action"] in REFUSED:
            return dict(refused="not implemented")
        raft = self.servers[event["server"]]
        self.sent, self.effects_left, raft.did_reset = [], event.get("crash"), False
        restarts = event["action"] == "Restart"
        try:
            if not restarts and self.effects_left != 0 and give(raft, event) is False:
                return dict(refused="refused")
        except Crash:
            pass
        if restarts or "crash" in event:
            raft = self.servers[raft.me] = raft.restarted()
        running = dict(heartbeat=raft.role == "Leader", election=raft.armed)
        response = dict(
            state=raft.state(),
            sent=self.sent,
            timers=[timer for timer in running if running[timer]],
        )
        if os.environ.get("DIGEST") != "none":
            response.update(digest=str(raft.machine[1]), executed=raft.machine[0])
        if os.environ.get("RESETS") != "none":
            response["electionTimerReset"] = raft.did_reset
        return response


def ready(init):
    if set(init["options"]) - set(Raft.options):
        return dict(refused="not implemented")
    does = "UpdateTerm BecomeLeader AdvanceCommitIndex ApplyEntry RequestVote AppendEntries".split()
    may_decline = os.environ.get("DECLINE", "").split() + REFUSED
    if "Compaction" in Raft.options:
        does.append("InstallSnapshot")
    if "JointConsensus" in Raft.options:
        does.append("AppendNewConfiguration")
    if {"SingleServerChanges", "JointConsensus"} & set(Raft.options):
        does.append("StepDown")
        may_decline += Raft.declines
    can = [] if os.environ.get("CAN") == "none" else ["crash", "shorten"]
    return dict(ready=True, does=does, options=Raft.options, can=can, mayDecline=may_decline)


def main():
    init = cluster = None
    for line in sys.stdin:
        request = json.loads(line)
        if "event" in request:
            response = cluster.step(request["event"])
        else:
            init = request.get("init", init)
            cluster, response = Cluster(init), ready(init)
        print(json.dumps(response), flush=True)


main()
