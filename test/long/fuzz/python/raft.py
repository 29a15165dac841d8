"""A single-threaded Raft with RPC callbacks, conflict hints, no-ops and log compaction.

clock.call_later(delay, callback) returns a handle with cancel().
transport.call(peer, args, callback) calls callback(reply) at most once, and never right away.
"""

import random

from bugs import bug
from model import (AppendArgs, AppendReply, Entry, Snapshot, SnapshotArgs, SnapshotReply,
                   VoteArgs, VoteReply)

FOLLOWER, CANDIDATE, LEADER = "follower", "candidate", "leader"
ELECTION_TIMEOUT = (0.15, 0.3)
HEARTBEAT_INTERVAL = 0.05


class NotLeader(Exception):
    pass


class Raft:
    def __init__(self, me, cluster, clock, transport, storage, machine, max_batch=64):
        self.me = me
        self.peers = [p for p in cluster if p != me]
        self.quorum = len(cluster) // 2 + 1
        if bug("half-is-quorum"):  # BUG
            self.quorum = (len(cluster) + 1) // 2
        self.clock = clock
        self.transport = transport
        self.storage = storage
        self.machine = machine
        self.max_batch = max_batch
        self.role = FOLLOWER
        self.votes = set()
        self.next_index = {}
        self.match_index = {}
        self.election_timer = None
        self.heartbeat_timer = None
        self._recover()
        self._reset_election_timer()

    def _recover(self):
        self.term, self.voted_for, self.snapshot, stored = self.storage.load()
        self.commit_index = self.last_applied = base = self.snapshot.index
        if base > 0 and not bug("restart-skips-restore"):  # BUG
            self.machine.restore(self.snapshot.data)
        self.log = []
        # A crash may have come between saving a snapshot and trimming the log.
        if base not in stored or stored[base].term == self.snapshot.term:
            while self.last_index + 1 in stored:
                self.log.append(stored[self.last_index + 1])
        if len(stored) != len(self.log):
            self.storage.retain(base + 1, self.last_index)

    # The log

    @property
    def last_index(self):
        return self.snapshot.index + len(self.log)

    def entry(self, index):
        if index <= self.snapshot.index:
            raise IndexError(f"entry {index} has been compacted")
        return self.log[index - self.snapshot.index - 1]

    def term_at(self, index):
        return self.snapshot.term if index == self.snapshot.index else self.entry(index).term

    def _append(self, entries):
        self.storage.save_entries(self.last_index + 1, entries)
        self.log.extend(entries)

    def _truncate(self, index):
        del self.log[index - self.snapshot.index - 1:]
        if not bug("truncate-not-saved"):  # BUG
            self.storage.retain(self.snapshot.index + 1, self.last_index)

    def _replace_prefix(self, snapshot, suffix):
        self.snapshot, self.log = snapshot, suffix
        if bug("compact-before-snapshot"):  # BUG
            self.storage.retain(snapshot.index + 1, self.last_index)
        self.storage.save_snapshot(snapshot)
        self.storage.retain(snapshot.index + 1, self.last_index)

    # The application's interface

    def submit(self, command):
        """Appends a command and returns its index."""
        if self.role != LEADER:
            raise NotLeader()
        self._append([Entry(self.term, command)])
        if not bug("lone-leader-no-commit"):  # BUG
            self._advance_commit()
        for peer in self.peers:
            self._replicate(peer)
        return self.last_index

    def compact(self):
        """Replaces the applied entries with a snapshot, and returns whether there were any."""
        index = self.last_applied
        if index <= self.snapshot.index:
            return False
        snapshot = Snapshot(index, self.term_at(index), self.machine.dump())
        self._replace_prefix(snapshot, self.log[index - self.snapshot.index:])
        return True

    def handle(self, args, reply):
        """Serves an RPC, and calls reply with the result."""
        self._observe_term(args.term)
        if isinstance(args, VoteArgs):
            self._request_vote(args, reply)
        elif isinstance(args, AppendArgs):
            self._append_entries(args, reply)
        else:
            self._install_snapshot(args, reply)

    # Terms and elections

    def _reset_election_timer(self):
        if self.election_timer:
            self.election_timer.cancel()
        delay = random.uniform(*ELECTION_TIMEOUT)
        self.election_timer = self.clock.call_later(delay, self.on_election_timeout)

    def _observe_term(self, term):
        if term <= self.term:
            return
        if bug("vote-cleared-before-term"):  # BUG
            self.storage.save_vote(self.term, None)
        self.term, self.voted_for = term, None
        self.storage.save_vote(term, None)
        if self.role == LEADER:
            if not bug("heartbeat-not-canceled"):  # BUG
                self.heartbeat_timer.cancel()
            if not bug("deposed-no-timer"):  # BUG
                self._reset_election_timer()
        self.role = FOLLOWER

    def _follow_leader(self):
        self.role = FOLLOWER
        if bug("vote-cleared-by-leader"):  # BUG
            self.voted_for = None
        self._reset_election_timer()

    def on_election_timeout(self):
        self.role = CANDIDATE
        self.term += 1
        self.voted_for = self.me
        self.storage.save_vote(self.term, self.me)
        self.votes = {self.me}
        if not bug("candidate-no-timer"):  # BUG
            self._reset_election_timer()
        for peer in self.peers:
            self._ask_for_vote(peer)
        if len(self.votes) >= self.quorum:
            self._become_leader()

    def _ask_for_vote(self, peer):
        args = VoteArgs(self.term, self.me, self.last_index, self.term_at(self.last_index))

        def on_reply(reply):
            self._observe_term(reply.term)
            if self.term != args.term and not bug("stale-vote-reply"):  # BUG
                return
            if self.role == CANDIDATE and reply.granted:
                self.votes.add(peer)
                if len(self.votes) >= self.quorum:
                    self._become_leader()

        self.transport.call(peer, args, on_reply)

    def _request_vote(self, args, reply):
        mine = (self.term_at(self.last_index), self.last_index)
        up_to_date = (args.last_term, args.last_index) >= mine
        if bug("longest-log-wins"):  # BUG
            up_to_date = args.last_index >= self.last_index
        if args.term < self.term or self.voted_for not in (None, args.candidate) or not up_to_date:
            return reply(VoteReply(self.term, False))
        self.voted_for = args.candidate
        self._reset_election_timer()
        if bug("vote-reply-before-save"):  # BUG
            reply(VoteReply(self.term, True))
            return self.storage.save_vote(self.term, self.voted_for)
        if not bug("vote-not-saved"):  # BUG
            self.storage.save_vote(self.term, self.voted_for)
        reply(VoteReply(self.term, True))

    def _become_leader(self):
        self.role = LEADER
        self.election_timer.cancel()
        self.next_index = {p: self.last_index + 1 for p in self.peers}
        if not (bug("match-survives-election") and self.match_index):  # BUG
            self.match_index = {p: 0 for p in self.peers}
        self._schedule_heartbeat()
        self.submit(None)

    # Replication, on the leader

    def _schedule_heartbeat(self):
        self.heartbeat_timer = self.clock.call_later(HEARTBEAT_INTERVAL, self.on_heartbeat)

    def on_heartbeat(self):
        self._schedule_heartbeat()
        for peer in self.peers:
            self._replicate(peer)

    def _replicate(self, peer):
        prev = self.next_index[peer] - 1
        if prev < self.snapshot.index:
            return self._send_snapshot(peer)
        start = prev - self.snapshot.index
        entries = self.log[start:start + self.max_batch]
        args = AppendArgs(self.term, self.me, prev, self.term_at(prev), entries, self.commit_index)

        def on_reply(reply):
            self._observe_term(reply.term)
            if self.role != LEADER:
                return
            if self.term != args.term and not bug("stale-append-reply"):  # BUG
                return
            if reply.ok and bug("match-from-own-log"):  # BUG
                self._acknowledged(peer, self.last_index)
            elif reply.ok:
                self._acknowledged(peer, prev + len(entries))
            elif self.next_index[peer] == prev + 1:
                self._back_up(peer, reply)

        self.transport.call(peer, args, on_reply)

    def _back_up(self, peer, reply):
        target = reply.conflict_index
        if bug("hint-off-by-one"):  # BUG
            target += 1
        for index in range(self.last_index, self.snapshot.index, -1):
            if self.term_at(index) == reply.conflict_term:
                target = index + 1
                break
        target = max(target, self.match_index[peer] + 1)
        if target < self.next_index[peer]:
            self.next_index[peer] = target
            self._replicate(peer)

    def _send_snapshot(self, peer):
        args = SnapshotArgs(self.term, self.me, self.snapshot)

        def on_reply(reply):
            self._observe_term(reply.term)
            if self.role == LEADER and self.term == args.term:
                self._acknowledged(peer, args.snapshot.index)

        self.transport.call(peer, args, on_reply)

    def _acknowledged(self, peer, index):
        self.match_index[peer] = max(self.match_index[peer], index)
        moved = index + 1 > self.next_index[peer]
        if moved:
            self.next_index[peer] = index + 1
        self._advance_commit()
        if moved and index < self.last_index:
            self._replicate(peer)

    def _advance_commit(self):
        index = sorted([self.last_index, *self.match_index.values()])[-self.quorum]
        if index <= self.commit_index:
            return
        if self.term_at(index) == self.term or bug("commit-old-term"):  # BUG
            self._commit(index)

    def _commit(self, index):
        self.commit_index = index
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            command = self.entry(self.last_applied).command
            if command is not None:
                self.machine.apply(command)
            if bug("apply-one-entry"):  # BUG
                break

    # Replication, on a follower

    def _append_entries(self, args, reply):
        if args.term < self.term:
            return reply(AppendReply(self.term, False))
        self._follow_leader()
        prev, prev_term, entries = args.prev_index, args.prev_term, args.entries
        last_new = prev + len(entries)
        if prev < self.snapshot.index and not bug("prev-inside-snapshot"):  # BUG
            # The snapshot holds only committed entries, so they match the leader's.
            entries = entries[self.snapshot.index - prev:]
            prev, prev_term = self.snapshot.index, self.snapshot.term
        if prev > self.last_index:
            return reply(AppendReply(self.term, False, 0, self.last_index + 1))
        if self.term_at(prev) != prev_term:
            term, first = self.term_at(prev), prev
            while first - 1 > self.snapshot.index and self.term_at(first - 1) == term:
                first -= 1
            return reply(AppendReply(self.term, False, term, first))

        if bug("always-truncate"):  # BUG
            self._truncate(prev + 1)
        if bug("ack-before-save"):  # BUG
            reply(AppendReply(self.term, True))
            reply = lambda _: None
        for offset, entry in enumerate(entries):
            index = prev + 1 + offset
            if index <= self.last_index and self.term_at(index) != entry.term:
                self._truncate(index)
            if index > self.last_index:
                self._append(entries[offset:])
                break
        if bug("commit-past-request"):  # BUG
            last_new = self.last_index
        if min(args.commit, last_new) > self.commit_index:
            self._commit(min(args.commit, last_new))
        reply(AppendReply(self.term, True))

    def _install_snapshot(self, args, reply):
        if args.term < self.term:
            return reply(SnapshotReply(self.term))
        self._follow_leader()
        snapshot = args.snapshot
        if snapshot.index > self.commit_index or bug("stale-snapshot"):  # BUG
            keep = (self.snapshot.index <= snapshot.index <= self.last_index
                    and self.term_at(snapshot.index) == snapshot.term)
            if bug("snapshot-drops-suffix"):  # BUG
                keep = False
            suffix = self.log[snapshot.index - self.snapshot.index:] if keep else []
            self._replace_prefix(snapshot, suffix)
            self.machine.restore(snapshot.data)
            self.commit_index = self.last_applied = snapshot.index
        reply(SnapshotReply(self.term))
