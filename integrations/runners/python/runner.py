"""Runs the Raft test vectors against your implementation. See docs/check/test-vectors.md.

Usage: python3 runner.py FILE...
"""

import json
import sys
from collections import defaultdict

from raft import play  # You provide play(vector), which returns the resulting state and messages.

OPTIONS = set()  # The options that your implementation enables.
IGNORED = {"durable", "applied"}  # The fields to leave out of the comparison.
UNLESS = "runUnless"  # Use "unless" if play sets the state directly instead of replaying `run`.
ACCEPT_RESET_ON_DENIED_VOTE = False  # Whether denying a vote may reset the election timer.

RESET = "electionTimerReset"
notes = defaultdict(set)  # Maps each heading of the summary to the names that follow it.


def differences(expected, got, path=""):
    """Describes each place where `got` differs from `expected`. Allows extra fields in `got`."""
    if isinstance(expected, dict) and isinstance(got, dict):
        for key in expected:
            if key not in IGNORED and key != RESET:
                yield from differences(expected[key], got.get(key), f"{path}/{key}")
    elif isinstance(expected, list) and isinstance(got, list) and len(expected) == len(got):
        for index, item in enumerate(expected):
            yield from differences(item, got[index], f"{path}/{index}")
    elif expected != got:
        yield f"{path}: expected {json.dumps(expected)}, got {json.dumps(got)}"


def denies_vote_in_same_term(vector):
    expect = vector["expect"]
    return (
        vector["input"]["action"].endswith("VoteRequest")
        and vector["before"]["currentTerm"] == expect["after"]["currentTerm"]
        and not any(message.get("voteGranted") for message in expect["sent"])
    )


def timer_fault(vector, result):
    """Describes a missing reset of the election timer, or a reset on a denied vote."""
    expected, got = vector["expect"].get(RESET), result.get(RESET)
    if expected is None or expected == got or RESET in IGNORED:
        return None
    if got is None:
        notes["Untested fields"].add(RESET)
    elif expected or (denies_vote_in_same_term(vector) and not ACCEPT_RESET_ON_DENIED_VOTE):
        return f"/{RESET}: expected {json.dumps(expected)}, got {json.dumps(got)}"
    else:
        notes["Allowed extra timer resets on"].add(vector["input"]["action"])
    return None


def verdict(vector):
    missing = set(vector["options"]) - OPTIONS
    notes["Skipped the vectors that need"].update(missing)
    if missing or OPTIONS.intersection(vector[UNLESS]):
        return "skipped"
    result = play(vector)
    difference = next(differences(vector["expect"], result), None)
    found = difference or timer_fault(vector, result)
    if found is None:
        return "passed"
    outcome = "differed" if difference and vector["level"] == "may" else "failed"
    print(f"{vector['id']} {outcome} at {found}\n  {vector['why']}")
    return outcome


def main(files):
    counts = dict.fromkeys(["passed", "failed", "differed", "skipped"], 0)
    for name in files:
        with open(name, encoding="utf-8") as file:
            for vector in json.load(file):
                counts[verdict(vector)] += 1
    notes["Untested fields"].update(IGNORED)
    for heading, names in sorted(notes.items()):
        if names:
            print(f"{heading}: {', '.join(sorted(names))}")
    print(", ".join(f"{count} {outcome}" for outcome, count in counts.items()))
    return 1 if counts["failed"] or not counts["passed"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
