"""A cluster as users have it: servers of pysyncobj in processes of their own, over TCP, with the recorder.

    recorded.py SEED          three servers; a fourth joins them, and one of them leaves
    recorded.py SEED NUMBER   one of them
"""

import random
import subprocess
import sys
import time

from pysyncobj import SyncObj, SyncObjConf, replicated

import pysyncobj_trace

SECONDS = 8

seed = int(sys.argv[1])
ids = [f"127.0.0.1:{20000 + 10 * seed + k}" for k in range(4)]


class Counter(SyncObj):
    @replicated
    def add(self, number):
        pass


def serve(number):
    pysyncobj_trace.record(joining=ids[3:])
    began = time.monotonic()
    # It starts once it is a member; before that it would stand for election all the same.
    time.sleep(5 if ids[number] in ids[3:] else 0)
    # Long timeouts: on a busy machine, too, it is the first leader that leads.
    conf = SyncObjConf(dynamicMembershipChange=True, raftMinTimeout=1.0, raftMaxTimeout=2.0)
    server = Counter(ids[number], [other for other in ids[:3] if other != ids[number]], conf)
    changes = [(4, server.addNodeToCluster, ids[3]), (6, server.removeNodeFromCluster, ids[1])]
    while time.monotonic() < began + SECONDS:
        time.sleep(random.random() / 10)
        server.add(random.randrange(100))
        if number == 0 and changes and time.monotonic() > began + changes[0][0]:
            _, change, other = changes.pop(0)
            change(other)


if len(sys.argv) > 2:
    serve(int(sys.argv[2]))
else:
    started = [subprocess.Popen([sys.executable, "-B", __file__, str(seed), str(k)]) for k in range(4)]
    sys.exit(max(process.wait() for process in started))
