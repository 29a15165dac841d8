"""Variants of myraft.py with the designs of production Rafts. README.md lists the settings."""

from myraft import BUG, Raft, configuration


class SnapshotsOnDemand(Raft):
    """Makes a snapshot whenever a follower needs one, and does not store it."""

    def send_snapshot(self, j, stored):
        snap = self.new_snapshot(self.last if BUG == "SentSnapshotUncommitted" else self.applied)
        if BUG == "SentSnapshotHasOldContents":
            snap["machine"] = stored["machine"]
        if BUG == "SentSnapshotHasOldTerm":
            snap["term"] = stored["term"]
        if BUG == "SentSnapshotHasOldConfiguration":
            snap["configuration"] = stored["configuration"]
        super().send_snapshot(j, snap)


class AutomaticSnapshots(Raft):
    """Has learners, and takes a snapshot in the step that applies a second entry after the last one."""

    declines = []

    @property
    def learners(self):
        return self.configuration["learners"]

    @property
    def peers(self):
        return [j for j in self.voters + self.learners if j != self.me]

    def ask(self, j):
        if j in self.voters:
            super().ask(j)

    def settle(self):
        super().settle()
        if self.applied - self.base >= 2:
            self.take_snapshot()

    def change(self, action, args):
        j, voters, learners = args["j"], set(self.voters), set(self.learners)
        voters, learners = {
            "AddServer": (voters | {j}, learners - {j}),
            "RemoveServer": (voters - {j}, learners),
            "AddLearner": (voters, learners | ({j} - voters)),
            "RemoveLearner": (voters, learners - {j}),
        }[action]
        new = configuration(sorted(voters), learners=sorted(learners))
        if not self.may_change() or not voters or new == self.configuration:
            return False
        return self.propose(configuration=new)


class CatchUpBeforeJoint(Raft):
    """Appends a joint configuration only after its new servers have every entry (§6)."""

    options = ["Compaction", "JointConsensus"]
    requested = []  # The voters of a change that waits for its new servers.

    def voters_at(self, upto):
        members = self.configuration_at(upto)
        return sorted({*members["voters"], *members["newVoters"]})

    @property
    def peers(self):
        return sorted({*self.voters, *self.requested} - {self.me})

    def quorum(self, ids):
        groups = self.configuration["voters"], self.configuration["newVoters"]
        return all(2 * len(set(ids) & set(group)) > len(group) for group in groups if group)

    def follow(self):
        super().follow()
        self.requested = []

    def change(self, action, args):
        if self.role != "Leader" or self.me not in self.voters:
            return False
        voters = sorted(args["newVoters"])
        if not self.is_settled() or self.configuration["newVoters"] or voters in ([], self.voters):
            return False
        # A new request replaces one that is still waiting.
        self.requested = voters
        for j in self.peers:
            self.next.setdefault(j, self.last + 1)
            self.match.setdefault(j, 0)
        if not self.begin_change():
            self.heartbeat()

    def begin_change(self):
        """Appends the requested change and returns True, unless a new server still lacks entries."""
        added = set(self.requested) - set(self.voters)
        if not self.requested or any(self.match[j] < self.last for j in added):
            return False
        voters, self.requested = self.requested, []
        if BUG == "CatchUpSkipsJoint" and added:
            self.propose(configuration=configuration(voters))
        else:
            self.propose(configuration=configuration(self.voters, new_voters=voters))
        return True

    def acknowledged(self, j, k):
        super().acknowledged(j, k)
        if BUG != "CatchUpNeverEnds":
            self.begin_change()

    def replicate(self, j, count=None):
        if j in self.voters or BUG != "CatchUpSendsNothing":
            super().replicate(j, count)

    def settle(self):
        super().settle()
        new_voters = self.configuration["newVoters"]
        if self.role == "Leader" and new_voters and self.is_settled():
            self.propose(configuration=configuration(new_voters))
