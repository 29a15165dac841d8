"""Tests the PySyncObj recorder in a realistic setup, with one process per server and real TCP.

Usage:
    recorded.py SEED          Run three servers, add a fourth, and then remove one.
    recorded.py SEED NUMBER   Run a single server of that cluster.
"""

import random
import subprocess
import sys
import time

from pysyncobj import SyncObj, SyncObjConf, replicated

import pysyncobj_trace

DURATION_SECS = 8

seed = int(sys.argv[1])
ids = [f"127.0.0.1:{20000 + 10 * seed + k}" for k in range(4)]


class Counter(SyncObj):
    @replicated
    def add(self, number):
        pass


def serve(number):
    pysyncobj_trace.record(joining=ids[3:])
    start_time = time.monotonic()
    # Start the fourth server after it has been added. Otherwise, it would campaign as a non-member.
    time.sleep(5 if ids[number] in ids[3:] else 0)
    # Use long timeouts, so that the first leader stays in place even on a busy machine.
    conf = SyncObjConf(dynamicMembershipChange=True, raftMinTimeout=1.0, raftMaxTimeout=2.0)
    server = Counter(ids[number], [other for other in ids[:3] if other != ids[number]], conf)
    circular = []
    circular.append(circular)
    server.add(circular)  # pickle accepts this argument, but JSON does not
    changes = [(4, server.addNodeToCluster, ids[3]), (6, server.removeNodeFromCluster, ids[1])]
    while time.monotonic() < start_time + DURATION_SECS:
        time.sleep(random.random() / 10)
        server.add(random.randrange(100))
        if number == 0 and changes and time.monotonic() > start_time + changes[0][0]:
            _, change, other = changes.pop(0)
            change(other)


if len(sys.argv) > 2:
    serve(int(sys.argv[2]))
else:
    started = [subprocess.Popen([sys.executable, "-B", __file__, str(seed), str(k)]) for k in range(4)]
    sys.exit(max(process.wait() for process in started))
