"""The planted bugs. RAFT_BUG selects one, and each is marked with bug("name") in raft.py."""

import os

BUGS = {
    "vote-not-saved": "A granted vote is kept only in memory.",
    "vote-reply-before-save": "The vote is sent before it is written to disk.",
    "vote-cleared-before-term": "A new term takes two writes, and the first clears the vote.",
    "vote-cleared-by-leader": "Any request from the leader clears the vote of the current term.",
    "longest-log-wins": "Voters compare the lengths of logs and ignore their last terms.",
    "stale-vote-reply": "A vote from an earlier election counts in the current one.",
    "half-is-quorum": "Half of an even-sized cluster counts as a majority.",
    "commit-old-term": "The leader commits entries of earlier terms by counting replicas.",
    "always-truncate": "A follower drops everything after prev_index, even without a conflict.",
    "match-from-own-log": "A success sets match_index to the leader's current last index.",
    "stale-append-reply": "A reply to a request from an earlier term updates match_index.",
    "match-survives-election": "A reelected leader keeps match_index from its earlier term.",
    "commit-past-request": "A follower commits entries that the request did not verify.",
    "truncate-not-saved": "Conflicting entries are removed from memory but not from disk.",
    "ack-before-save": "A follower acknowledges entries before it writes them.",
    "hint-off-by-one": "The leader retries one past the conflict hint and is rejected forever.",
    "candidate-no-timer": "A candidate sets no election timer, so a split vote is final.",
    "deposed-no-timer": "A leader that steps down does not restart its election timer.",
    "heartbeat-not-canceled": "A deposed leader keeps sending heartbeats, in its new term.",
    "lone-leader-no-commit": "Commitment is checked only on replies, so one server never commits.",
    "stale-snapshot": "A delayed snapshot rolls the state machine and the log back.",
    "snapshot-drops-suffix": "Installing a snapshot discards acknowledged entries after it.",
    "compact-before-snapshot": "The log is trimmed on disk before the snapshot is written.",
    "restart-skips-restore": "A restart does not load the snapshot into the state machine.",
    "prev-inside-snapshot": "A request that starts inside the snapshot raises an exception.",
    "apply-one-entry": "Only one entry is applied each time the commit index advances.",
}

ACTIVE = os.environ.get("RAFT_BUG") or None


def bug(name):
    return name == ACTIVE
