package rafttrace;

import static java.util.stream.Collectors.toList;
import static rafttrace.Recorder.fields;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Converts the state and the messages of a MicroRaft server to the trace format. */
public final class MicroRaftEncoder {
    private final RaftNodeImpl node;
    private final RaftState state;
    private final RaftLog log;
    private final Function<Object, String> formatOperation;

    /** Creates an encoder. See {@link MicroRaftRecorder#build} for {@code formatOperation}. */
    public MicroRaftEncoder(RaftNodeImpl node, Function<Object, String> formatOperation) {
        this.node = node;
        this.state = node.state();
        this.log = state.log();
        this.formatOperation = formatOperation;
    }

    /** Returns the server's variables, without its snapshot and log entries. */
    public Map<String, Object> variables() {
        var leader = state.leaderState();
        var now = fields("currentTerm", state.term(), "votedFor", name(state.votedEndpoint()), "role", role(),
                "commitIndex", state.commitIndex(), "lastApplied", state.lastApplied(),
                "lastLogIndex", log.lastLogOrSnapshotIndex(), "lastLogTerm", log.lastLogOrSnapshotTerm());
        // A node reads the configuration from its log only while it is running.
        if (node.getStatus() != RaftNodeStatus.INITIAL && node.getStatus() != RaftNodeStatus.TERMINATED)
            now.put("configuration", configuration(state.members(), state.votingMembers()));
        if (leader == null) return now;
        Map<String, Long> next = new TreeMap<>(), matched = new TreeMap<>();
        leader.getFollowerStates().forEach((peer, progress) -> {
            next.put(name(peer), progress.nextIndex());
            matched.put(name(peer), progress.matchIndex());
        });
        var transfer = state.leadershipTransferState();
        return with(now, "nextIndex", next, "matchIndex", matched, "transferTarget", transfer == null ? null : name(transfer.endpoint()));
    }

    private String role() {
        if (state.leaderState() != null) return "Leader";
        if (state.candidateState() != null) return "Candidate";
        return state.preCandidateState() != null ? "PreCandidate" : "Follower";
    }

    /** Returns the {@code snapshot} field of the server's state. */
    public Map<String, Object> snapshot() {
        var snapshot = log.snapshotEntry();
        var end = fields("lastIncludedIndex", snapshot.getIndex(), "lastIncludedTerm", snapshot.getTerm());
        var group = snapshot.getGroupMembersView();
        return group == null ? end : with(end, "configuration", configuration(group.getMembers(), group.getVotingMembers()));
    }

    /** Returns the {@code logTail} field, which starts at {@code first} or after the snapshot. */
    public Map<String, Object> tail(long first) {
        long from = Math.max(first, log.snapshotIndex() + 1), last = log.lastLogOrSnapshotIndex();
        return fields("from", from, "entries", from > last ? List.of() : entries(log.getLogEntriesBetween(from, last)));
    }

    private List<Map<String, Object>> entries(List<LogEntry> entries) {
        return entries.stream().map(entry -> {
            if (!(entry.getOperation() instanceof UpdateRaftGroupMembersOp))
                return fields("term", entry.getTerm(), "value", formatOperation.apply(entry.getOperation()));
            var change = (UpdateRaftGroupMembersOp) entry.getOperation();
            return fields("term", entry.getTerm(), "configuration", configuration(change.getMembers(), change.getVotingMembers()));
        }).collect(toList());
    }

    /**
     * Converts a message that the server sends or receives. Returns null for the messages that the
     * trace omits: requests for snapshot chunks, and chunks that followers send to one another.
     */
    public Map<String, Object> message(RaftMessage message, RaftEndpoint dest) {
        var encoded = encodeBody(message);
        if (encoded == null) return null;
        // In the trace format, a denied pre-vote has the term of its sender.
        boolean isDenial = message instanceof PreVoteResponse && !((PreVoteResponse) message).isGranted();
        if (!isDenial) encoded.put("term", message.getTerm());
        else if (message.getSender().equals(state.localEndpoint())) encoded.put("term", state.term());
        return with(encoded, "source", name(message.getSender()), "dest", name(dest));
    }

    private Map<String, Object> encodeBody(RaftMessage message) {
        if (message instanceof PreVoteRequest) {
            var m = (PreVoteRequest) message;
            return fields("type", "PreVoteRequest", "lastLogIndex", m.getLastLogIndex(), "lastLogTerm", m.getLastLogTerm());
        }
        if (message instanceof PreVoteResponse)
            return fields("type", "PreVoteResponse", "voteGranted", ((PreVoteResponse) message).isGranted());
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
        if (message instanceof AppendEntriesFailureResponse) {
            boolean rejectsSnapshot = ((AppendEntriesFailureResponse) message).getExpectedNextIndex() == 0;
            return rejectsSnapshot ? fields("type", "InstallSnapshotResponse", "done", false)
                    : fields("type", "AppendEntriesResponse", "success", false, "matchIndex", 0);
        }
        if (message instanceof InstallSnapshotRequest && ((InstallSnapshotRequest) message).isSenderLeader())
            return encodeSnapshot((InstallSnapshotRequest) message);
        return message instanceof TriggerLeaderElectionRequest ? fields("type", "TimeoutNowRequest") : null;
    }

    static Map<String, Object> encodeSnapshot(InstallSnapshotRequest m) {
        var group = m.getGroupMembersView();
        return fields("type", "InstallSnapshotRequest", "lastIncludedIndex", m.getSnapshotIndex(), "lastIncludedTerm", m.getSnapshotTerm(),
                "configuration", configuration(group.getMembers(), group.getVotingMembers()), "offset", 0, "done", true);
    }

    private static Map<String, Object> configuration(Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
        List<RaftEndpoint> learners = new ArrayList<>(members);
        learners.removeAll(voters);
        return fields("voters", names(voters), "newVoters", List.of(), "learners", names(learners));
    }

    static String name(RaftEndpoint server) {
        return server == null ? null : server.getId().toString();
    }

    static List<String> names(Collection<? extends RaftEndpoint> servers) {
        return servers.stream().map(MicroRaftEncoder::name).sorted().collect(toList());
    }

    static Map<String, Object> with(Map<String, Object> base, Object... extra) {
        var all = fields();
        all.putAll(base);
        all.putAll(fields(extra));
        return all;
    }
}
