package rafttrace;

import static java.util.stream.Collectors.toList;
import static rafttrace.Recorder.fields;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** Tells the steps of a server of MicroRaft in the words of the paper: docs/Implementations.md has the table. */
final class MicroRaftSteps {
    /** What the library does otherwise than the paper, and is safe: docs/Differences.md has each. */
    private static final List<String> ACCEPTED = List.of(
            // A leader takes nextIndex back only for the refusal that it waits for.
            "AppendEntries.nextIndex",
            // A snapshot ends at a round number. Entries before it are kept for a while, and then not compared any more.
            "TakeSnapshot.snapshot", "AppendEntries.prevLogIndex", "AppendEntriesResponse.success",
            // A follower fetches the pieces of a snapshot, and answers the last as if it were entries.
            "InstallSnapshotRequest.sent", "InstallSnapshotResponse.sent",
            // A leader writes while it sends. Who finds two changes of the membership knows the first to be committed.
            "Restart.logTail", "Restart.commitIndex",
            // Who knows a leader refuses its vote; who has given it says so again.
            "RequestVoteResponse.Refused", "RequestVoteResponse.voteGranted",
            // A successor checks by itself that it has the whole log; a removed leader sends once more.
            "TimeoutNow.matchIndex", "AppendEntries.role");

    private final RaftState state;
    private final RaftLog log;
    private final Function<Object, String> text;
    private final Recorder trace;
    /** The variables, and where the snapshot ended, behind the last step. */
    private Map<String, Object> before;
    private long covered;

    MicroRaftSteps(RaftState state, Collection<? extends RaftEndpoint> servers, Function<Object, String> text) {
        this.state = state;
        this.log = state.log();
        this.text = text;
        trace = new Recorder(name(state.localEndpoint()), names(servers), fields(
                "initialVoters", names(state.initialMembers().getVotingMembers()),
                "implementation", fields("name", "MicroRaft", "version", "0.7"), "accept", ACCEPTED));
        before = variables();
        covered = log.snapshotIndex();
        if (!trace.restarted()) return;
        var found = with(before, "snapshot", snapshot(), "logTail", tail(1));
        // It reads the configuration from its log only when it is started.
        found.remove("configuration");
        trace.record(fields("action", "Restart", "state", found, "sent", List.of()));
        trace.flush();
    }

    void close() {
        trace.close();
    }

    /** Writes what a task has done. received: the message that it handled, or null. */
    void tell(RaftMessage received, List<Map.Entry<RaftEndpoint, RaftMessage>> outbox) {
        var now = variables();
        List<Map<String, Object>> sent = new ArrayList<>();
        List<Map<String, Object>> snapshots = new ArrayList<>();
        for (var one : outbox) {
            var said = words(one.getValue(), one.getKey());
            if (said == null) continue;
            if (!(one.getValue() instanceof InstallSnapshotRequest)) sent.add(said);
            else if (lacksSnapshot(one.getKey())) snapshots.add(said);
        }
        if (received instanceof InstallSnapshotRequest) tellPiece((InstallSnapshotRequest) received, now, sent);
        else tellStep(received, now, sent);
        if (log.snapshotIndex() != covered)
            trace.record(fields("action", "TakeSnapshot", "state", with(now, "snapshot", snapshot()), "sent", List.of()));
        if (!snapshots.isEmpty()) trace.record(fields("action", "InstallSnapshot", "state", now, "sent", snapshots));
        before = now;
        covered = log.snapshotIndex();
        trace.flush();
    }

    /** A leader also answers a late request for a piece, from a follower that is beyond it: that counts as lost. */
    private boolean lacksSnapshot(RaftEndpoint follower) {
        return state.leaderState() != null && state.leaderState().getFollowerState(follower).nextIndex() <= log.snapshotIndex();
    }

    private void tellStep(RaftMessage received, Map<String, Object> now, List<Map<String, Object>> sent) {
        var message = received == null ? null : words(received, state.localEndpoint());
        // What it disregards counts as lost. A vote that it counts shows in no variable.
        boolean isVote = received instanceof VoteResponse && ((VoteResponse) received).isGranted();
        boolean isAhead = message != null && received.getTerm() > state.term();
        if (now.equals(before) && (isAhead || sent.isEmpty() && !isVote)) return;
        var line = message == null ? input(now, sent) : fields("action", "Handle" + message.get("type"), "message", message);
        long kept = (long) before.get("lastLogIndex");
        if (received instanceof AppendEntriesRequest) kept = ((AppendEntriesRequest) received).getPreviousLogIndex();
        boolean writes = changed(now, "lastLogIndex") || changed(now, "lastLogTerm");
        trace.record(with(line, "state", writes ? with(now, "logTail", tail(kept + 1)) : now, "sent", sent));
    }

    /**
     * A follower collects a snapshot from whoever has it. The last piece stands for the whole, as the leader has
     * offered it; any other is an empty one, and tells no more than who leads.
     */
    private void tellPiece(InstallSnapshotRequest piece, Map<String, Object> now, List<Map<String, Object>> sent) {
        RaftEndpoint leader = piece.isSenderLeader() || state.leader() == null ? piece.getSender() : state.leader();
        var whole = with(offer(piece), "source", name(leader), "dest", name(state.localEndpoint()), "term", piece.getTerm());
        var message = log.snapshotIndex() != covered ? whole : with(whole, "data", List.of(), "done", false);
        var line = fields("action", "HandleInstallSnapshotRequest", "state", with(now, "snapshot", snapshot()));
        if (!now.equals(before)) trace.record(with(line, "message", message));
        // Its answer has a line of its own, so that to accept how that differs hides nothing of the line above.
        if (!sent.isEmpty()) trace.record(with(line, "message", whole, "sent", sent));
        covered = log.snapshotIndex();
    }

    /** What a server has done that no message asked for, by what has changed. */
    private Map<String, Object> input(Map<String, Object> now, List<Map<String, Object>> sent) {
        if (changed(now, "currentTerm")) return fields("action", "Timeout");
        if (changed(now, "lastLogIndex")) return request(log.lastLogOrSnapshotEntry().getOperation());
        // Only the task that starts it makes a follower commit by itself.
        if (changed(now, "commitIndex")) return before.get("role").equals("Leader") ? fields() : fields("action", "Restart");
        if (changed(now, "role")) return fields("action", "QuorumContactLapsed");
        Object target = now.get("transferTarget");
        if (!changed(now, "transferTarget")) return sent.isEmpty() ? fields() : fields("action", "AppendEntries");
        return target == null ? fields("action", "AbortTransfer") : fields("action", "TransferLeadership", "args", fields("j", target));
    }

    private Map<String, Object> request(Object operation) {
        if (!(operation instanceof UpdateRaftGroupMembersOp)) return fields("action", "ClientRequest");
        var change = (UpdateRaftGroupMembersOp) operation;
        RaftEndpoint whom = change.getEndpoint();
        boolean votes = state.isVotingMember(whom) || state.committedGroupMembers().isVotingMember(whom);
        String verb = change.getMode() == MembershipChangeMode.REMOVE_MEMBER ? "Remove" : "Add";
        return fields("action", verb + (votes ? "Server" : "Learner"), "args", fields("j", name(whom)));
    }

    private boolean changed(Map<String, Object> now, String variable) {
        return !Objects.equals(now.get(variable), before.get(variable));
    }

    private Map<String, Object> variables() {
        var leader = state.leaderState();
        var now = fields("currentTerm", state.term(), "votedFor", name(state.votedEndpoint()),
                "role", leader != null ? "Leader" : state.candidateState() != null ? "Candidate" : "Follower",
                "commitIndex", state.commitIndex(), "lastApplied", state.lastApplied(),
                "lastLogIndex", log.lastLogOrSnapshotIndex(), "lastLogTerm", log.lastLogOrSnapshotTerm(),
                "configuration", configuration(state.members(), state.votingMembers()));
        if (leader == null) return now;
        Map<String, Long> next = new TreeMap<>(), matched = new TreeMap<>();
        leader.getFollowerStates().forEach((peer, known) -> {
            next.put(name(peer), known.nextIndex());
            matched.put(name(peer), known.matchIndex());
        });
        var transfer = state.leadershipTransferState();
        return with(now, "nextIndex", next, "matchIndex", matched, "transferTarget", transfer == null ? null : name(transfer.endpoint()));
    }

    private Map<String, Object> snapshot() {
        var snapshot = log.snapshotEntry();
        var end = fields("lastIncludedIndex", snapshot.getIndex(), "lastIncludedTerm", snapshot.getTerm());
        var group = snapshot.getGroupMembersView();
        return group == null ? end : with(end, "configuration", configuration(group.getMembers(), group.getVotingMembers()));
    }

    private Map<String, Object> tail(long first) {
        long from = Math.max(first, log.snapshotIndex() + 1), last = log.lastLogOrSnapshotIndex();
        return fields("from", from, "entries", from > last ? List.of() : entries(log.getLogEntriesBetween(from, last)));
    }

    private List<Map<String, Object>> entries(List<LogEntry> entries) {
        return entries.stream().map(entry -> {
            if (!(entry.getOperation() instanceof UpdateRaftGroupMembersOp))
                return fields("term", entry.getTerm(), "value", text.apply(entry.getOperation()));
            var change = (UpdateRaftGroupMembersOp) entry.getOperation();
            return fields("term", entry.getTerm(), "configuration", configuration(change.getMembers(), change.getVotingMembers()));
        }).collect(toList());
    }

    /** Null for what is not told: pre-votes, which change no variable, and what followers exchange of a snapshot. */
    private Map<String, Object> words(RaftMessage message, RaftEndpoint dest) {
        var body = body(message);
        return body == null ? null : with(body, "source", name(message.getSender()), "dest", name(dest), "term", message.getTerm());
    }

    private Map<String, Object> body(RaftMessage message) {
        if (message instanceof VoteRequest) {
            var m = (VoteRequest) message;
            return fields("type", "RequestVoteRequest", "lastLogIndex", m.getLastLogIndex(),
                    "lastLogTerm", m.getLastLogTerm(), "leadershipTransfer", !m.isSticky());
        }
        if (message instanceof VoteResponse)
            return fields("type", "RequestVoteResponse", "voteGranted", ((VoteResponse) message).isGranted());
        if (message instanceof AppendEntriesRequest) {
            var m = (AppendEntriesRequest) message;
            return fields("type", "AppendEntriesRequest", "prevLogIndex", m.getPreviousLogIndex(),
                    "prevLogTerm", m.getPreviousLogTerm(), "entries", entries(m.getLogEntries()), "leaderCommit", m.getCommitIndex());
        }
        if (message instanceof AppendEntriesSuccessResponse)
            return fields("type", "AppendEntriesResponse", "success", true,
                    "matchIndex", ((AppendEntriesSuccessResponse) message).getLastLogIndex());
        if (message instanceof AppendEntriesFailureResponse)
            return fields("type", "AppendEntriesResponse", "success", false, "matchIndex", 0);
        if (message instanceof InstallSnapshotRequest && ((InstallSnapshotRequest) message).isSenderLeader())
            return offer((InstallSnapshotRequest) message);
        return message instanceof TriggerLeaderElectionRequest ? fields("type", "TimeoutNowRequest") : null;
    }

    private static Map<String, Object> offer(InstallSnapshotRequest m) {
        var group = m.getGroupMembersView();
        return fields("type", "InstallSnapshotRequest", "lastIncludedIndex", m.getSnapshotIndex(), "lastIncludedTerm", m.getSnapshotTerm(),
                "configuration", configuration(group.getMembers(), group.getVotingMembers()), "offset", 0, "done", true);
    }

    private static Map<String, Object> configuration(Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
        List<RaftEndpoint> learners = new ArrayList<>(members);
        learners.removeAll(voters);
        return fields("voters", names(voters), "newVoters", List.of(), "learners", names(learners));
    }

    private static String name(RaftEndpoint server) {
        return server == null ? null : server.getId().toString();
    }

    private static List<String> names(Collection<? extends RaftEndpoint> servers) {
        return servers.stream().map(MicroRaftSteps::name).sorted().collect(toList());
    }

    private static Map<String, Object> with(Map<String, Object> known, Object... more) {
        var all = fields();
        all.putAll(known);
        all.putAll(fields(more));
        return all;
    }
}
