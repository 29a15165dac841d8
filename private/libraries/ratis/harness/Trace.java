package harness;

import static rafttrace.Recorder.fields;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import rafttrace.Recorder;

/**
 * Writes the lines of all servers to one file, and translates the library's values to the trace format.
 * The library's first index is 0, so each index in the trace is higher by one.
 */
final class Trace {
    final boolean hasPreVote;

    private final Recorder recorder;
    /** For each entry, the configuration that its leader used before appending it. */
    private final Map<TermIndex, Map<String, Object>> previousConfigurations = new HashMap<>();

    private int length;

    Trace(List<String> servers, List<String> initialVoters, long seed, boolean hasPreVote) {
        this.hasPreVote = hasPreVote;
        List<String> options = new ArrayList<>(List.of("LeadershipTransfer", "JointConsensus", "Compaction", "ReadIndex"));
        if (hasPreVote) options.add("PreVote");
        recorder = new Recorder("cluster", servers, fields(
                "implementation", fields("name", "ratis", "version", "3.3.0"),
                "seed", seed,
                "initialVoters", initialVoters,
                "options", options,
                "complete", List.of("changes", "steps", "received"),
                "order", "real-time",
                "membership", "on-append"));
    }

    int length() {
        return length;
    }

    void write(Map<String, Object> line) {
        recorder.record(line);
        recorder.flush();
        length++;
    }

    /** Returns a request as a message, or null for a forwarded read, which the trace format lacks. */
    Map<String, Object> request(String source, String dest, Object request) {
        Map<String, Object> message = fields("type", null, "source", source, "dest", dest);
        if (request instanceof RequestVoteRequestProto m) {
            TermIndexProto last = m.getCandidateLastEntry();
            message.putAll(fields(
                    "type", m.getPreVote() ? "PreVoteRequest" : "RequestVoteRequest",
                    "term", m.getCandidateTerm() + (m.getPreVote() ? 1 : 0),
                    "lastLogIndex", last.getTerm() == 0 ? 0 : last.getIndex() + 1,
                    "lastLogTerm", last.getTerm()));
        } else if (request instanceof AppendEntriesRequestProto m) {
            message.putAll(fields("type", "AppendEntriesRequest", "term", m.getLeaderTerm()));
            // A leader omits the previous entry at the start of the log, and after it has purged that entry.
            long previous = m.hasPreviousLog()
                    ? m.getPreviousLog().getIndex() + 1
                    : m.getEntriesCount() > 0 ? m.getEntries(0).getIndex() : 0;
            message.put("prevLogIndex", previous);
            if (m.hasPreviousLog() || previous == 0) message.put("prevLogTerm", m.getPreviousLog().getTerm());
            message.putAll(fields("entries", entries(m.getEntriesList()), "leaderCommit", m.getLeaderCommit() + 1));
        } else if (request instanceof InstallSnapshotRequestProto m) {
            TermIndexProto last = m.getSnapshotChunk().getTermIndex();
            message.putAll(fields(
                    "type", "InstallSnapshotRequest",
                    "term", m.getLeaderTerm(),
                    "lastIncludedIndex", last.getIndex() + 1,
                    "lastIncludedTerm", last.getTerm(),
                    "done", m.getSnapshotChunk().getDone()));
        } else if (request instanceof StartLeaderElectionRequestProto m) {
            message.putAll(fields("type", "TimeoutNowRequest", "term", m.getLeaderLastEntry().getTerm()));
        } else return null;
        return message;
    }

    /** Returns the response to a request as a message, or null if the trace format lacks it. */
    static Map<String, Object> response(Map<String, Object> request, Object response) {
        if (request == null) return null;
        String type = ((String) request.get("type")).replaceAll("Request$", "Response");
        Map<String, Object> message = fields("type", type, "source", request.get("dest"), "dest", request.get("source"));
        long term = (long) request.get("term");
        // A follower responds to a leader with the term that it had before the request. The leader reads
        // that term only if the result is NOT_LEADER.
        if (response instanceof AppendEntriesReplyProto m) {
            long previous = (long) request.get("prevLogIndex");
            int count = ((List<?>) request.get("entries")).size();
            // A follower that has committed the first entry responds with the index after its commitIndex.
            boolean isCommitted = m.getResult() == AppendResult.INCONSISTENCY && count > 0 && m.getNextIndex() > previous;
            boolean isAccepted = m.getResult() == AppendResult.SUCCESS;
            message.putAll(fields(
                    "term", m.getResult() == AppendResult.NOT_LEADER ? m.getTerm() : term,
                    "success", isAccepted || isCommitted,
                    "matchIndex", isCommitted || isAccepted && count > 0 ? m.getNextIndex() : isAccepted ? previous : 0,
                    "readRound", m.getResult() == AppendResult.NOT_LEADER ? 0 : request.get("readRound")));
        } else if (response instanceof InstallSnapshotReplyProto m) {
            message.putAll(fields(
                    "term", m.getResult() == InstallSnapshotResult.NOT_LEADER ? m.getTerm() : term,
                    "lastIncludedIndex", request.get("lastIncludedIndex"),
                    "done", m.getServerReply().getSuccess()));
        } else if (response instanceof RequestVoteReplyProto m) {
            // A pre-candidate takes any response from a later term than its own as a denial.
            boolean isPreVote = type.equals("PreVoteResponse");
            boolean isGranted = m.getServerReply().getSuccess() && !(isPreVote && m.getTerm() >= term);
            message.putAll(fields("term", isPreVote && isGranted ? term : m.getTerm(), "voteGranted", isGranted));
        } else return null;
        return message;
    }

    /** Notes that a leader is about to append an entry. */
    void beforeAppend(RaftServer.Division leader) {
        TermIndex next = TermIndex.valueOf(leader.getInfo().getCurrentTerm(), leader.getRaftLog().getNextIndex());
        previousConfigurations.put(next, configuration(leader.getRaftConf()));
    }

    List<Map<String, Object>> entries(List<LogEntryProto> entries) {
        return entries.stream().map(this::entry).toList();
    }

    /** Returns an entry. Metadata and repeated configurations become commands, which affect no quorum. */
    Map<String, Object> entry(LogEntryProto entry) {
        long term = entry.getTerm();
        if (entry.hasMetadataEntry())
            return fields("term", term, "value", "commit " + (entry.getMetadataEntry().getCommitIndex() + 1));
        if (entry.hasStateMachineLogEntry())
            return fields("term", term, "value", entry.getStateMachineLogEntry().getLogData().toStringUtf8());
        Map<String, Object> configuration = configuration(LogProtoUtils.toRaftConfiguration(entry));
        return configuration.equals(previousConfigurations.get(TermIndex.valueOf(entry)))
                ? fields("term", term, "value", "same configuration")
                : fields("term", term, "configuration", configuration);
    }

    /** Returns a configuration. A joint one with the same voters on both sides has the quorums of a stable one. */
    static Map<String, Object> configuration(RaftConfiguration configuration) {
        List<String> voters = ids(configuration.getCurrentPeers());
        List<String> oldVoters = ids(configuration.getPreviousPeers());
        boolean isJoint = !oldVoters.isEmpty() && !oldVoters.equals(voters);
        return fields(
                "voters", isJoint ? oldVoters : voters,
                "newVoters", isJoint ? voters : List.of(),
                "learners", ids(configuration.getCurrentPeers(RaftPeerRole.LISTENER)));
    }

    static List<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).sorted().toList();
    }
}
