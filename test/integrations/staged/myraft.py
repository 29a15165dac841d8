"""A Raft that can stop at an early stage or contain a bug. README.md lists the settings."""

import os
import string
import zlib

BUGS = [
    "AsInTheLesson",  # Truncates after prevLogIndex instead of at the first conflict.
    "BatchTakesTail",  # The batch size follows the name, as in BatchTakesTail8.
    "CatchUpNeverEnds",
    "CatchUpSendsNothing",
    "CatchUpSkipsJoint",
    "DenialResetsTimer",
    "HeartbeatKeepsTimer",
    "InstallClearsLogOnDisk",
    "InstallDeletesLogFirst",
    "InstallKeepsConfiguration",
    "KeysSortedAsText",
    "NonVoterDoesNotVote",
    "RecoveryKeepsConflict",
    "RecoveryTrimsOnlyInMemory",
    "RemovedLeaderCountsItself",
    "SameLengthOverwriteNotPersisted",
    "SentSnapshotHasOldConfiguration",
    "SentSnapshotHasOldContents",
    "SentSnapshotHasOldTerm",
    "SentSnapshotUncommitted",
    "SnapshotTakesLatestConfiguration",
    "SnapshotTermNotSaved",
    "TimerAsInTheLesson",  # A leader that steps down does not restart its election timer.
    "VoterForgetsSnapshotTerm",
]
BUG = os.environ.get("BUG", "")
if BUG and BUG.rstrip(string.digits) not in BUGS:
    raise SystemExit(f"unknown bug: {BUG}")

STAGE = int(os.environ.get("STAGE", 4))
PERSISTS = os.environ.get("PERSIST") != "none"
CHANGES = ["AddServer", "RemoveServer", "AddLearner", "RemoveLearner", "ChangeConfiguration"]


def configuration(voters, new_voters=(), learners=()):
    return dict(voters=voters, newVoters=list(new_voters), learners=list(learners))


def snapshot(snap):
    return dict(
        lastIncludedIndex=snap["index"],
        lastIncludedTerm=snap["term"],
        configuration=snap["configuration"],
    )


class Disk:
    """Stable storage. Each write is atomic, and calls `wrote` once it is durable."""

    def __init__(self, voters):
        self.initial = configuration(sorted(voters))
        self.wrote = lambda: None
        self.deleted = 0  # The number of truncated entries, which the vectors compare.
        self.erase()

    def erase(self):
        self.term, self.vote, self.entries = 0, None, {}
        self.snap = dict(index=0, term=0, configuration=self.initial, machine=[None, 0])

    def meta(self, term, vote):
        self.term, self.vote = term, vote
        self.wrote()

    def truncate(self, keep):
        self.deleted += sum(k > keep for k in self.entries)
        self.entries = {k: entry for k, entry in self.entries.items() if k <= keep}
        self.wrote()

    def append(self, first, entries):
        self.entries.update(enumerate(entries, first))
        self.wrote()

    def snapshot(self, snap):
        self.snap = snap
        self.wrote()
        self.entries = self.after_snapshot()
        self.wrote()

    def after_snapshot(self, keeps_conflict=False):
        """Returns the entries that continue the snapshot."""
        last = self.entries.get(self.snap["index"], self.snap)
        if last["term"] != self.snap["term"] and not keeps_conflict:
            return {}
        return {k: entry for k, entry in self.entries.items() if k > self.snap["index"]}

    def recover(self):
        """Deletes the entries that a crash between the two writes of a snapshot has left behind."""
        if BUG != "RecoveryTrimsOnlyInMemory":
            self.entries = self.after_snapshot(keeps_conflict=BUG == "RecoveryKeepsConflict")

    def log(self):
        order = str if BUG == "KeysSortedAsText" else int
        return [self.entries[k] for k in sorted(self.after_snapshot(), key=order)]


class Raft:
    """One server. A method that takes an input returns False if it refuses the input."""

    options = ["Compaction", "SingleServerChanges"][: max(0, STAGE - 2)]
    declines = ["AddLearner", "RemoveLearner"]

    def __init__(self, me, disk, send):
        self.me, self.disk, self.out = me, disk, send
        self.term, self.vote, self.log, self.snap = disk.term, disk.vote, disk.log(), disk.snap
        self.commit = self.applied = self.snap["index"]
        self.machine = self.snap["machine"]  # The last command, and a checksum of all commands.
        self.role, self.votes, self.next, self.match = "Follower", set(), {}, {}
        self.did_apply = []
        self.reset_timer()

    def restarted(self):
        if not PERSISTS:
            self.disk.erase()
        self.disk.recover()
        return type(self)(self.me, self.disk, self.out)

    @property
    def base(self):
        return self.snap["index"]

    @property
    def last(self):
        return self.base + len(self.log)

    @property
    def configuration(self):
        return self.configuration_at(self.last)

    @property
    def voters(self):
        return self.voters_at(self.last)

    @property
    def peers(self):
        return [j for j in self.voters if j != self.me]

    def entry(self, k):
        return self.log[k - self.base - 1]

    def term_at(self, k):
        return self.snap["term"] if k == self.base else self.entry(k)["term"]

    def change_index(self, upto):
        """Returns the index of the last configuration entry up to `upto`, or 0."""
        return next((k for k in range(upto, self.base, -1) if "configuration" in self.entry(k)), 0)

    def configuration_at(self, upto):
        k = self.change_index(upto)
        return (self.entry(k) if k else self.snap)["configuration"]

    def voters_at(self, upto):
        return self.configuration_at(upto)["voters"]

    def quorum(self, ids):
        return 2 * len(set(ids) & set(self.voters)) > len(self.voters)

    def send(self, kind, dest, **fields):
        self.out(dict(type=kind, source=self.me, dest=dest, term=self.term, **fields))

    def reset_timer(self):
        self.armed = self.did_reset = True

    def follow(self):
        if self.role == "Leader" and BUG != "TimerAsInTheLesson":
            self.reset_timer()
        self.role, self.votes, self.next, self.match = "Follower", set(), {}, {}

    def timeout(self):
        before_change = max(self.commit, self.change_index(self.last) - 1)
        votes = any(self.me in self.voters_at(k) for k in (self.last, self.commit, before_change))
        if self.role == "Leader" or not votes:
            return False
        self.term, self.vote = self.term + 1, self.me
        self.role, self.votes = "Candidate", {self.me}
        self.disk.meta(self.term, self.vote)
        self.reset_timer()
        for j in self.peers:
            self.ask(j)
        self.settle()

    def ask(self, j):
        term = self.term_at(self.last)
        self.send("RequestVoteRequest", j, lastLogIndex=self.last, lastLogTerm=term)

    def settle(self):
        """Takes the actions that need no input."""
        if self.role == "Candidate" and self.quorum(self.votes):
            self.role, self.votes, self.armed = "Leader", set(), False
            self.next = {j: self.last + 1 for j in self.peers}
            self.match = {j: 0 for j in self.peers}
            self.heartbeat()
        if self.role == "Leader":
            uncommitted = range(self.last, self.commit, -1)
            self.commit = next(filter(self.can_commit, uncommitted), self.commit)
            if self.me not in self.voters and self.is_settled():
                self.follow()
        while self.applied < self.commit:
            self.applied += 1
            entry = self.entry(self.applied)
            self.did_apply.append(dict(index=self.applied, entry=entry))
            value = entry.get("value")
            if value is not None:
                self.machine = [value, zlib.crc32(value.encode(), self.machine[1])]

    def can_commit(self, k):
        if self.term_at(k) != self.term:
            return False
        holders = [j for j in self.peers if self.match[j] >= k] + [self.me]
        if BUG == "RemovedLeaderCountsItself":
            return 2 * len(holders) > len(self.voters)
        return self.quorum(holders)

    def heartbeat(self):
        if self.role != "Leader":
            return False
        for j in self.peers:
            self.replicate(j)

    def replicate(self, j, count=None):
        prev = self.next[j] - 1
        if prev < self.base:
            self.send_snapshot(j, self.snap)
            return
        entries = self.log[prev - self.base :][:count]
        if BUG.startswith("BatchTakesTail"):
            entries = entries[-int(BUG.lstrip(string.ascii_letters)) :]
        self.send(
            "AppendEntriesRequest",
            j,
            prevLogIndex=prev,
            prevLogTerm=self.term_at(prev),
            entries=entries,
            leaderCommit=self.commit,
        )

    def send_snapshot(self, j, snap):
        self.send("InstallSnapshotRequest", j, **snapshot(snap), done=True, note=snap["machine"])

    def propose(self, **fields):
        if self.role != "Leader" or STAGE < 2:
            return False
        self.log = self.log + [dict(term=self.term, **fields)]
        self.disk.append(self.last, self.log[-1:])
        for j in self.peers:
            self.next.setdefault(j, self.last)
            self.match.setdefault(j, 0)
        self.heartbeat()
        self.settle()

    def is_settled(self):
        return self.change_index(self.last) <= self.commit

    def may_change(self):
        return self.is_settled() and self.term_at(self.commit) == self.term and self.me in self.voters

    def change(self, action, args):
        j, voters = args["j"], set(self.voters)
        new = sorted(voters | {j} if action == "AddServer" else voters - {j})
        if not self.may_change() or new in ([], self.voters):
            return False
        return self.propose(configuration=configuration(new))

    def new_snapshot(self, k):
        """Returns a snapshot of the state machine, which should have applied exactly `k` entries."""
        members = self.configuration_at(self.last if BUG == "SnapshotTakesLatestConfiguration" else k)
        return dict(index=k, term=self.term_at(k), configuration=members, machine=self.machine)

    def take_snapshot(self):
        k = self.applied
        if k <= self.base:
            return False
        self.snap, self.log = self.new_snapshot(k), self.log[k - self.base :]
        self.disk.snapshot(self.snap)

    def receive(self, m):
        if m["term"] > self.term:
            self.term, self.vote = m["term"], None
            self.follow()
            if BUG != "SnapshotTermNotSaved" or m["type"] != "InstallSnapshotRequest":
                self.disk.meta(self.term, None)
        handle = {
            "RequestVoteRequest": self.on_vote_request,
            "RequestVoteResponse": self.on_vote_response,
            "AppendEntriesRequest": self.on_append_request,
            "AppendEntriesResponse": self.on_append_response,
            "InstallSnapshotRequest": self.on_snapshot_request,
            "InstallSnapshotResponse": self.on_snapshot_response,
        }[m["type"]]
        handle(m, m["source"], current=m["term"] == self.term)
        self.settle()

    def on_vote_request(self, m, j, current):
        last_term = self.term_at(self.last)
        if BUG == "VoterForgetsSnapshotTerm" and not self.log:
            last_term = 0
        up_to_date = (m["lastLogTerm"], m["lastLogIndex"]) >= (last_term, self.last)
        grant = current and self.vote in (None, j) and up_to_date
        if BUG == "NonVoterDoesNotVote" and self.me not in self.voters:
            grant = False
        if grant:
            self.vote = j
            self.disk.meta(self.term, j)
        if grant or BUG == "DenialResetsTimer":
            self.reset_timer()
        self.send("RequestVoteResponse", j, voteGranted=grant)

    def on_vote_response(self, m, j, current):
        if current and self.role == "Candidate" and m["voteGranted"]:
            self.votes.add(j)

    def holds(self, k, term):
        """Returns true if the log has this entry, or the snapshot ends after it."""
        return k < self.base or (k <= self.last and self.term_at(k) == term)

    def on_append_request(self, m, j, current):
        prev, entries = m["prevLogIndex"], m["entries"]
        if current:
            self.follow()
            if BUG != "HeartbeatKeepsTimer":
                self.reset_timer()
        if not current or not self.holds(prev, m["prevLogTerm"]):
            self.send("AppendEntriesResponse", j, success=False, matchIndex=0)
            return
        if STAGE > 1:
            self.merge(prev, entries)
            self.commit = max(self.commit, min(m["leaderCommit"], prev + len(entries)))
        self.send("AppendEntriesResponse", j, success=True, matchIndex=prev + len(entries))

    def merge(self, prev, entries):
        indexed = enumerate(entries, prev + 1)
        missing = [k for k, entry in indexed if k > self.base and not self.holds(k, entry["term"])]
        if not missing:
            return
        keep = max(prev, self.base) if BUG == "AsInTheLesson" else missing[0] - 1
        old_last = self.last
        self.log = self.log[: keep - self.base] + entries[keep - prev :]
        if BUG == "SameLengthOverwriteNotPersisted" and old_last == self.last:
            return
        if keep < old_last:
            self.disk.truncate(keep)
        self.disk.append(keep + 1, entries[keep - prev :])

    def on_append_response(self, m, j, current):
        if not current or j not in self.next or STAGE < 2:
            return
        if m["success"]:
            self.acknowledged(j, m["matchIndex"])
            return
        self.next[j] = max(self.next[j] - 1, self.match[j] + 1)
        if j in self.peers:
            self.replicate(j)

    def acknowledged(self, j, k):
        self.match[j], self.next[j] = max(self.match[j], k), max(self.next[j], k + 1)

    def on_snapshot_request(self, m, j, current):
        k, term = m["lastIncludedIndex"], m["lastIncludedTerm"]
        if current:
            self.follow()
            self.reset_timer()
        if current and k > self.commit:
            members = self.snap["configuration"]
            if "configuration" in m and BUG != "InstallKeepsConfiguration":
                members = m["configuration"]
            if BUG == "InstallDeletesLogFirst" and not self.holds(k, term):
                self.disk.truncate(0)
            self.log = self.log[k - self.base :] if self.holds(k, term) else []
            self.machine = m["note"]
            self.snap = dict(index=k, term=term, configuration=members, machine=self.machine)
            self.commit = self.applied = k
            self.disk.snapshot(self.snap)
            if BUG == "InstallClearsLogOnDisk":
                self.disk.truncate(k)
        self.send("InstallSnapshotResponse", j, lastIncludedIndex=k, done=current)

    def on_snapshot_response(self, m, j, current):
        if current and j in self.next and m["done"]:
            self.acknowledged(j, m["lastIncludedIndex"])

    def state(self):
        state = dict(
            role=self.role,
            currentTerm=self.term,
            votedFor=self.vote,
            log=self.log,
            commitIndex=self.commit,
            lastApplied=self.applied,
        )
        if self.role == "Candidate":
            state["votesGranted"] = sorted(self.votes)
        if self.role == "Leader":
            state.update(nextIndex=self.next, matchIndex=self.match)
        if STAGE > 2:
            state["snapshot"] = snapshot(self.snap)
        if STAGE > 3:
            state["configuration"] = self.configuration
        return state


def give(raft, event):
    """Gives one input to a server. Returns False if the server refuses it."""
    action, args = event["action"], event.get("args", {})
    if action.startswith("Handle"):
        return raft.receive(event["message"])
    if action == "Timeout":
        return raft.timeout()
    if action == "ClientRequest":
        return raft.propose(value=args["v"])
    if action in ("AppendEntries", "InstallSnapshot"):
        return raft.heartbeat()
    if action == "TakeSnapshot":
        return raft.take_snapshot()
    if action in CHANGES and action not in raft.declines:
        return raft.change(action, args)
    return False
