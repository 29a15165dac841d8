"""What the adapters in Python have in common: the loop of docs/Adapters.md."""

import json
import sys

DOES = ["UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries"]


def serve(start, implementation, options, **more):
    """Answers until the input ends.

    start: makes of the ids of the servers a cluster, whose `take` answers an event
    options: those that the library always has; no others are offered
    more: further fields of the answer to init"""
    for line in sys.stdin:
        asked = json.loads(line)
        if "init" in asked:
            init = asked["init"]
        if "event" in asked:
            answer = cluster.take(asked["event"])
        elif lacking := [one for one in init["options"] if one not in options]:
            answer = {"refused": f"the adapter has no {lacking[0]}"}
        else:
            cluster = start(init["servers"])
            answer = {"ready": True, "implementation": implementation, "options": options, "does": DOES, **more}
        print(json.dumps(answer), flush=True)
