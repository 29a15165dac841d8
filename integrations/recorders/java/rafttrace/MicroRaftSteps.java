package rafttrace;

import static rafttrace.MicroRaftEncoder.encodeSnapshot;
import static rafttrace.MicroRaftEncoder.name;
import static rafttrace.MicroRaftEncoder.names;
import static rafttrace.MicroRaftEncoder.with;
import static rafttrace.Recorder.fields;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Translates the steps of a MicroRaft server into trace lines. */
final class MicroRaftSteps {
    /** A learner requests pre-votes when it starts, but ignores the responses. */
    private static final List<String> HARMLESS_DEVIATIONS = List.of("pre-vote-without-cause");

    private final RaftState state;
    private final RaftLog log;
    private final MicroRaftEncoder encoder;
    private final Recorder trace;
    /** The server's variables after the previous step. */
    private Map<String, Object> before;
    /** The snapshot's last included index after the previous step. */
    private long lastSnapshotIndex;

    MicroRaftSteps(RaftNodeImpl node, Collection<? extends RaftEndpoint> servers, Function<Object, String> formatOperation) {
        this.state = node.state();
        this.log = state.log();
        var initial = state.initialMembers();
        if (!initial.getVotingMembers().containsAll(initial.getMembers()))
            throw new IllegalArgumentException("RAFT_TRACE: cannot record a group whose initial members include a learner; "
                    + "start with the voters, and add learners with changeMembership");
        encoder = new MicroRaftEncoder(node, formatOperation);
        trace = new Recorder(name(state.localEndpoint()), names(servers), fields(
                "initialVoters", names(initial.getVotingMembers()),
                "complete", List.of("steps", "received"), "membership", "on-append", "logMayLoseTail", true,
                "accept", HARMLESS_DEVIATIONS,
                "implementation", fields("name", "MicroRaft", "version", "0.9")));
        before = encoder.variables();
        lastSnapshotIndex = log.snapshotIndex();
        if (!trace.restarted()) return;
        recordRestart();
        trace.flush();
    }

    /** Records all persistent state, because a kill may have lost the lines of the last steps. */
    private void recordRestart() {
        var restored = with(before, "snapshot", encoder.snapshot(), "logTail", encoder.tail(1));
        trace.record(fields("action", "Restart", "state", restored, "sent", List.of()));
    }

    void close() {
        trace.close();
    }

    /**
     * Records the effects of one executor task and flushes the trace.
     *
     * @param received the message that the task handled, or null
     * @param outbox the messages that the task sent, each with its recipient
     */
    void recordTask(RaftMessage received, List<Map.Entry<RaftEndpoint, RaftMessage>> outbox) {
        var now = encoder.variables();
        List<Map<String, Object>> sent = new ArrayList<>();
        List<Map<String, Object>> snapshots = new ArrayList<>();
        for (var outgoing : outbox) {
            var encoded = encoder.message(outgoing.getValue(), outgoing.getKey());
            if (encoded == null) continue;
            if (!(outgoing.getValue() instanceof InstallSnapshotRequest)) sent.add(encoded);
            else if (lacksSnapshot(outgoing.getKey())) snapshots.add(encoded);
        }
        if (received instanceof InstallSnapshotRequest) recordChunk((InstallSnapshotRequest) received, now, sent);
        else recordStep(received, now, sent);
        if (log.snapshotIndex() != lastSnapshotIndex)
            trace.record(fields("action", "TakeSnapshot", "state", with(now, "snapshot", encoder.snapshot()), "sent", List.of()));
        if (!snapshots.isEmpty()) trace.record(fields("action", "InstallSnapshot", "state", now, "sent", snapshots));
        before = now;
        lastSnapshotIndex = log.snapshotIndex();
        trace.flush();
    }

    /**
     * Returns true if this server is the leader and the follower still needs the leader's snapshot.
     * A leader also responds to delayed chunk requests from followers that have caught up. The
     * trace omits those responses.
     */
    private boolean lacksSnapshot(RaftEndpoint follower) {
        return state.leaderState() != null && state.leaderState().getFollowerState(follower).nextIndex() <= log.snapshotIndex();
    }

    private void recordStep(RaftMessage received, Map<String, Object> now, List<Map<String, Object>> sent) {
        var message = received == null ? null : encoder.message(received, state.localEndpoint());
        // Omit a step that has no effect, as if its message had been lost. A granted vote or pre-vote
        // is the exception: it counts toward a quorum, even though no recorded variable changes.
        boolean isGrant = message != null && Boolean.TRUE.equals(message.get("voteGranted"));
        boolean isDisregarded = received instanceof VoteRequest && received.getTerm() > state.term();
        boolean counts = isGrant && state.isVotingMember(received.getSender())
                && (received instanceof PreVoteResponse || received.getTerm() == state.term());
        // A response to a heartbeat is the only evidence that an idle leader still reaches its follower.
        boolean showsContact = message != null && Boolean.TRUE.equals(message.get("success"))
                && state.leaderState() != null && received.getTerm() == state.term();
        if (now.equals(before) && (isDisregarded || sent.isEmpty() && !counts && !showsContact)) return;
        if (received == null && changed(now, "commitIndex") && !changed(now, "currentTerm") && before.get("role").equals("Follower"))
            recordRecoveredCommit(now);
        var line = message == null ? inferAction(now, sent) : fields("action", "Handle" + message.get("type"), "message", message);
        long kept = (long) before.get("lastLogIndex");
        if (received instanceof AppendEntriesRequest) kept = ((AppendEntriesRequest) received).getPreviousLogIndex();
        boolean logChanged = changed(now, "lastLogIndex") || changed(now, "lastLogTerm");
        trace.record(with(line, "state", logChanged ? with(now, "logTail", encoder.tail(kept + 1)) : now, "sent", sent));
    }

    /**
     * Records the receipt of a snapshot chunk. A follower can fetch chunks from any server that has
     * the snapshot. The final chunk is recorded as the entire snapshot, sent by the leader. Any
     * other chunk is recorded only if it changes the server's term or role.
     */
    private void recordChunk(InstallSnapshotRequest chunk, Map<String, Object> now, List<Map<String, Object>> sent) {
        RaftEndpoint leader = chunk.isSenderLeader() || state.leader() == null ? chunk.getSender() : state.leader();
        var fullSnapshot = with(encodeSnapshot(chunk), "source", name(leader), "dest", name(state.localEndpoint()), "term", chunk.getTerm());
        var line = fields("action", "HandleInstallSnapshotRequest", "state", with(now, "snapshot", encoder.snapshot()));
        if (log.snapshotIndex() != lastSnapshotIndex) trace.record(with(line, "message", fullSnapshot));
        else if (changed(now, "currentTerm")) trace.record(fields("action", "UpdateTerm", "message", fullSnapshot, "state", now));
        else if (!now.equals(before)) trace.record(fields("state", now));
        // The response acknowledges the whole snapshot, even if the chunk did not complete it.
        if (!sent.isEmpty()) trace.record(with(line, "message", fullSnapshot, "sent", sent));
        lastSnapshotIndex = log.snapshotIndex();
    }

    /** Records the commitIndex that a starting server derives from the membership changes in its log. */
    private void recordRecoveredCommit(Map<String, Object> now) {
        before = with(now, "role", "Follower");
        recordRestart();
    }

    /** Infers the action from the state change, for a task that did not handle a message. */
    private Map<String, Object> inferAction(Map<String, Object> now, List<Map<String, Object>> sent) {
        boolean startsPreVote = sent.stream().anyMatch(message -> message.get("type").equals("PreVoteRequest"));
        if (startsPreVote || changed(now, "currentTerm")) return fields("action", "BecomePreCandidate");
        if (changed(now, "lastLogIndex")) return appendAction(now);
        if (changed(now, "commitIndex")) return fields();
        if (changed(now, "role")) return fields("action", "QuorumContactLapsed");
        Object target = now.get("transferTarget");
        boolean onlyRepeatsTransfer = sent.size() == 1 && sent.get(0).get("type").equals("TimeoutNowRequest");
        if (!changed(now, "transferTarget") && onlyRepeatsTransfer) return fields("action", "TimeoutNow");
        if (!changed(now, "transferTarget")) return sent.isEmpty() ? fields() : fields("action", "AppendEntries");
        return target == null ? fields("action", "AbortTransfer") : fields("action", "TransferLeadership", "args", fields("j", target));
    }

    /**
     * Infers the action that appended an entry from the two configurations. The entry itself may be gone, because
     * a sole voter without a store can append it, commit it and take a snapshot in one task.
     */
    private Map<String, Object> appendAction(Map<String, Object> now) {
        if (!before.containsKey("configuration") || !now.containsKey("configuration")) return fields();
        for (String list : List.of("voters", "learners")) {
            String kind = list.equals("voters") ? "Server" : "Learner";
            List<?> old = members(before, list), next = members(now, list);
            for (Object id : next) if (!old.contains(id)) return fields("action", "Add" + kind, "args", fields("j", id));
            for (Object id : old) if (!next.contains(id)) return fields("action", "Remove" + kind, "args", fields("j", id));
        }
        return fields("action", "ClientRequest");
    }

    private static List<?> members(Map<String, Object> variables, String list) {
        return (List<?>) ((Map<?, ?>) variables.get("configuration")).get(list);
    }

    private boolean changed(Map<String, Object> now, String variable) {
        return !Objects.equals(now.get(variable), before.get(variable));
    }
}
