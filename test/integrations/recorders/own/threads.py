"""Records 8,000 numbered lines from four threads, which flush without holding the server's lock."""

import itertools
import sys
import threading

from raft_trace import Recorder

sys.setswitchinterval(1e-6)
trace, lock, numbers = Recorder("s1", ["s1"]), threading.Lock(), itertools.count()


def work():
    for _ in range(2000):
        with lock:
            trace.record(note=next(numbers))
        trace.flush()


threads = [threading.Thread(target=work) for _ in range(4)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
