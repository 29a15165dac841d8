"""A deterministic PySyncObj cluster for the programs in this directory.

The nodes run the library with its default settings, except for `autoTick` and `useFork`. This
module replaces only the transport and the clock. As with the TCP transport, two nodes are connected
only if each lists the other as a partner, a connection keeps its messages in order, and closing it
loses the messages in flight. A node's clock advances only in `heartbeat` and `campaign`, so the
program decides which timer expires first.

A program exits with 1 if its bug occurs, with 0 if it does not, and with 2 on an error.
"""

import logging
import os
import pickle
import random
import sys
import traceback
from collections import defaultdict, deque
from itertools import permutations
from tempfile import TemporaryDirectory

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

LEADER = 2


class Store(SyncObj):
    """A replicated list of the keys that were written."""

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.keys = []

    @replicated
    def put(self, key, value):
        self.keys.append(key)


class Endpoint(Transport):
    ready = True

    def __init__(self, network, name):
        super().__init__(None, None, None)
        self.network, self.name = network, name

    def send(self, node, message):
        is_connected = (self.name, node.id) in self.network.connected
        if is_connected:
            self.network.in_flight[self.name, node.id].append(pickle.dumps(message))
        return is_connected


class Network:
    """Nodes whose names are single letters, so that a string such as "abc" is a group of nodes."""

    def __init__(self, names, directory):
        self.directory = directory
        self.nodes, self.endpoints = {}, {}
        self.in_flight = defaultdict(deque)
        self.connected = set()
        self.groups = None
        self.acknowledged = []
        self.clocks, self.running = defaultdict(float), None
        syncobj.monotonicTime = lambda: self.clocks[self.running]
        for name in names:
            self.start(name, names)

    def start(self, name, members):
        """Starts a node from its files, if it has any, with `members` as its cluster."""
        self.running = name
        conf = SyncObjConf(
            autoTick=False,
            useFork=False,
            dynamicMembershipChange=True,
            journalFile=os.path.join(self.directory, name + ".journal"),
            fullDumpFile=os.path.join(self.directory, name + ".dump"),
        )
        self.endpoints[name] = Endpoint(self, name)
        partners = [Node(other) for other in members if other != name]
        self.nodes[name] = Store(Node(name), partners, conf, nodeClass=Node, transport=self.endpoints[name])
        self.tick(name)

    def stop(self, name):
        self.nodes.pop(name).destroy()
        self.update_connections()

    def partition(self, *groups):
        """Lets two nodes connect only if some group has both. Without groups, heals the network."""
        self.groups = groups
        self.update_connections()

    def update_connections(self):
        wanted = {
            (i, j)
            for group in self.groups or [self.nodes]
            for i, j in permutations([name for name in group if name in self.nodes], 2)
            if j in self.members(i) and i in self.members(j)
        }
        for i, j in sorted(wanted ^ self.connected):
            self.in_flight[i, j].clear()
            endpoint = self.endpoints[i]
            (endpoint._onNodeConnected if (i, j) in wanted else endpoint._onNodeDisconnected)(Node(j))
        self.connected = wanted

    def members(self, name):
        """Returns the cluster according to one node."""
        return "".join(sorted([name, *(node.id for node in self.nodes[name].otherNodes)]))

    def is_leader(self, name):
        return self.nodes[name].getStatus()["state"] == LEADER

    def tick(self, name, seconds=0.0):
        self.running = name
        self.clocks[name] += seconds
        self.nodes[name].doTick()
        self.update_connections()

    def heartbeat(self, leader):
        self.tick(leader, 0.11)

    def deliver(self, source, dest, count=sys.maxsize):
        """Delivers the oldest `count` messages on a connection, or all of them."""
        queue = self.in_flight[source, dest]
        for _ in range(count):
            if not queue:
                return
            self.running = dest
            self.endpoints[dest]._onMessageReceived(Node(source), pickle.loads(queue.popleft()))
            self.update_connections()

    def exchange(self, name, others):
        """Delivers a node's messages to the others, and their responses."""
        for other in others:
            self.deliver(name, other)
            self.deliver(other, name)

    def replicate(self, leader, followers):
        """Runs enough heartbeat rounds for the followers to catch up and apply their entries."""
        for _ in range(8):
            self.heartbeat(leader)
            self.exchange(leader, followers)
            for follower in followers:
                self.tick(follower)

    def campaign(self, name, voters):
        """Lets a node time out up to three times. Returns True if the voters elect it."""
        for _ in range(3):
            self.tick(name, 1.5)
            self.exchange(name, voters)
            if self.is_leader(name):
                return True
        return False

    def elect(self, name, voters):
        """Elects a node, and replicates its log to the voters."""
        assert self.campaign(name, voters), f"{name} was not elected"
        self.replicate(name, voters)

    def put(self, leader, *keys, value=b""):
        for key in keys:

            def on_result(_, error, key=key):
                if error == FAIL_REASON.SUCCESS:
                    self.acknowledged.append(key)

            self.nodes[leader].put(key, value, callback=on_result)
        self.tick(leader)

    def change(self, leader, method, name):
        """Calls addNodeToCluster or removeNodeFromCluster. Returns a list that will hold the result."""
        results = []
        method(self.nodes[leader], Node(name), callback=lambda _, error: results.append(error))
        self.tick(leader)
        return results

    def change_and_wait(self, leader, method, name, followers):
        results = self.change(leader, method, name)
        self.replicate(leader, followers)
        assert results == [FAIL_REASON.SUCCESS], f"the change of {name} was not committed"

    def compact(self, name):
        self.nodes[name].forceLogCompaction()
        self.tick(name)  # writes the dump
        self.tick(name)  # trims the journal

    def find_lost_writes(self):
        """Heals the network and commits a last write. Names any acknowledged writes that the leader lacks."""
        self.partition()
        if not any(map(self.is_leader, self.nodes)):
            assert any(self.campaign(name, self.others(name)) for name in self.nodes), "no node was elected"
        leader = max(filter(self.is_leader, self.nodes), key=lambda name: self.nodes[name].raftCurrentTerm)
        self.put(leader, "last")
        self.replicate(leader, self.others(leader))
        assert "last" in self.acknowledged, f"{leader} did not commit the last write"
        print("acknowledged with SUCCESS:", *self.acknowledged)
        print(f"applied by the leader, {leader}:", *self.nodes[leader].keys)
        lost = [key for key in self.acknowledged if key not in self.nodes[leader].keys]
        return "lost " + " ".join(lost) if lost else None

    def others(self, name):
        return [other for other in self.nodes if other != name]


def run(scenario, names):
    """Runs a scenario on a new cluster whose leader is a, and exits with the result.

    The bug has occurred if the scenario returns a description of it, or else if a write is lost.
    """
    random.seed(1)
    logging.disable(logging.CRITICAL)
    try:
        with TemporaryDirectory() as directory:
            network = Network(names, directory)
            network.elect("a", names[1:])
            harm = scenario(network) or network.find_lost_writes()
    except Exception:
        traceback.print_exc()
        sys.exit(2)
    print(f"REPRODUCED: {harm}" if harm else "No write was lost.")
    sys.exit(1 if harm else 0)
