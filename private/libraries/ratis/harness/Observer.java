package harness;

import static rafttrace.Recorder.fields;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Turns the steps of one server into trace lines. A line ends with each request that the server sends,
 * before each entry that it appends as leader, before each campaign, and at the end of the step.
 */
final class Observer {
    private final Server server;

    /** The state on the previous line. */
    private View before;
    /** The role to log while the library's role is CANDIDATE, which also covers pre-votes. */
    private String campaignRole = "Follower";

    // The parts of the current line. Each is null or empty if the line lacks it.
    private String action;
    private Map<String, Object> received;
    private final List<Map<String, Object>> sent = new ArrayList<>();
    private String error;

    private final List<String> servedReads = new ArrayList<>();
    /** The number of read rounds in this term. Each read on a leader that is ready starts one. */
    private long readRound;
    /** The read that started the latest round, or null if the configuration has changed since. */
    private String readOfRound;

    /** A server's state, with the indexes of the trace. {@code log} has the entries after the snapshot. */
    private record View(
            String role,
            long term,
            String votedFor,
            long commitIndex,
            long lastApplied,
            long snapshotIndex,
            long snapshotTerm,
            List<LogEntryProto> log,
            Map<String, Object> configuration) {
        boolean leads() {
            return role.equals("Leader");
        }

        View asFollower() {
            return new View(
                    "Follower", term, votedFor, commitIndex, lastApplied, snapshotIndex, snapshotTerm, log, configuration);
        }

        long lastIndex() {
            return snapshotIndex + log.size();
        }

        LogEntryProto entryAt(long index) {
            return index > snapshotIndex && index <= lastIndex() ? log.get((int) (index - snapshotIndex - 1)) : null;
        }
    }

    Observer(Server server) {
        this.server = server;
    }

    void onStarted(boolean isRestart) {
        if (isRestart) write(fields("action", "Restart"), view());
        else before = view();
    }

    /** Notes the input of a step. The message is null if the trace omits it. */
    void onReceived(Map<String, Object> message) {
        received = message;
    }

    /** Notes a handler's response, and returns it. Returns null if the server has disregarded the request. */
    Map<String, Object> onHandled(Map<String, Object> response) {
        if (response == null) return null;
        // A server does not adopt the term of a candidate outside its configuration.
        if (response.get("type").equals("RequestVoteResponse")
                && response.get("voteGranted").equals(false)
                && (long) response.get("term") < (long) received.get("term")) {
            received = null;
            return null;
        }
        sent.add(response);
        return response;
    }

    /** Notes that a call threw. A request that had no effect is as good as lost. */
    void onFailed(Exception exception) {
        if (view().equals(before)) received = null;
        else error = exception.toString();
    }

    void onRequestSent(Map<String, Object> request) {
        // The library appends metadata entries during a transfer, which the specification does not allow.
        // The trace therefore shows a transfer only while the leader sends TimeoutNow.
        if (request.get("type").equals("TimeoutNowRequest")) {
            endLine();
            Map<String, Object> args = fields("j", request.get("dest"));
            write(fields("action", "TransferLeadership", "args", args, "sent", List.of(request)), before);
            write(fields("action", "AbortTransfer"), before);
        } else {
            if (request.get("type").equals("AppendEntriesRequest")) request.put("readRound", readRound);
            sent.add(request);
            endLine();
        }
    }

    void onElection(boolean isPreVote) {
        boolean isTimeout = isPreVote || !campaignRole.equals("PreCandidate") && !isReceived("TimeoutNowRequest");
        if (isTimeout) {
            endLine();
            action = server.trace.hasPreVote ? "BecomePreCandidate" : "Timeout";
        }
        campaignRole = isPreVote ? "PreCandidate" : "Candidate";
    }

    void onReadBegun(String id) {
        Map<String, Object> input = fields("reads", fields("begun", List.of(id)));
        if (server.division.getInfo().isLeaderReady()) {
            input.put("action", "BeginReadRound");
            readRound++;
            readOfRound = id;
        }
        write(input, before);
    }

    void onReadServed(String id) {
        servedReads.add(id);
    }

    void endStep() {
        endLine();
        received = null;
        // The specification knows only the leader's latest round, so other reads get no action.
        for (String id : servedReads) {
            Map<String, Object> input = fields("reads", fields("served", List.of(id)));
            if (id.equals(readOfRound)) input.put("action", "ServeRead");
            write(input, before);
        }
        servedReads.clear();
    }

    /** Writes the current line, unless it shows nothing. */
    void endLine() {
        View now = view();
        if (stepsDown(now)) write(before.leads() ? fields("action", "QuorumContactLapsed") : fields(), before.asFollower());
        Map<String, Object> input;
        if (action != null) input = fields("action", action);
        else if (received != null && !isPending(now)) {
            input = fields("action", "Handle" + received.get("type"), "message", received);
            received = null;
        } else if (!sent.isEmpty() || !now.equals(before)) input = localAction(now);
        else return;
        input.put("sent", List.copyOf(sent));
        if (error != null) input.put("note", error);
        write(input, now);
        action = null;
        error = null;
        sent.clear();
    }

    /** Returns true if the server has become a follower without a later term or a request from a leader. */
    private boolean stepsDown(View now) {
        return now.role.equals("Follower")
                && !before.role.equals("Follower")
                && now.term == before.term
                && !isReceived("AppendEntriesRequest")
                && !isReceived("InstallSnapshotRequest");
    }

    private boolean isReceived(String type) {
        return received != null && received.get("type").equals(type);
    }

    /**
     * Returns true if the server has not acted on the term of a response, or on TimeoutNow. Another of its
     * threads may do so later in the step. Otherwise, the message is as good as lost.
     */
    private boolean isPending(View now) {
        if (isReceived("TimeoutNowRequest")) return now.term == before.term;
        // A sole voter that is adding a second one wins even if that one denies its vote.
        if (Boolean.FALSE.equals(received.get("voteGranted")) && winsVotes(now)) return true;
        boolean isPreVoteGrant = isReceived("PreVoteResponse") && received.get("voteGranted").equals(true);
        return ((String) received.get("type")).endsWith("Response")
                && !isPreVoteGrant
                && (long) received.get("term") > now.term;
    }

    private boolean winsVotes(View now) {
        return now.leads() ? !before.leads() : now.role.equals("Candidate") && before.role.equals("PreCandidate");
    }

    private Map<String, Object> localAction(View now) {
        if (winsVotes(now)) return fields("action", now.leads() ? "BecomeLeader" : "BecomeCandidate");
        if (before.leads() && now.lastIndex() > before.lastIndex()) return appendAction(now.entryAt(now.lastIndex()));
        if (now.snapshotIndex > before.snapshotIndex) return fields("action", "TakeSnapshot");
        if (sent.isEmpty())
            return fields("action", now.commitIndex > before.commitIndex ? "AdvanceCommitIndex" : "ApplyEntry");
        String type = (String) sent.get(0).get("type");
        return fields("action", type.equals("PreVoteRequest") ? "RequestPreVote" : type.replaceAll("Request$", ""));
    }

    private Map<String, Object> appendAction(LogEntryProto appended) {
        Map<String, Object> entry = server.trace.entry(appended);
        if (!(entry.get("configuration") instanceof Map<?, ?> next))
            return fields("action", "ClientRequest", "args", fields("v", entry.get("value")));
        if (!next.get("newVoters").equals(List.of()))
            return fields("action", "ChangeConfiguration", "args", fields("newVoters", next.get("newVoters")));
        if (!before.configuration.get("newVoters").equals(List.of())) return fields("action", "AppendNewConfiguration");
        boolean adds = ((List<?>) next.get("learners")).size() > ((List<?>) before.configuration.get("learners")).size();
        return fields("action", adds ? "AddLearner" : "RemoveLearner");
    }

    /** Writes a line. It has the log, snapshot, configuration and digest only if they have changed. */
    private void write(Map<String, Object> input, View now) {
        Map<String, Object> state = fields(
                "role", now.role,
                "currentTerm", now.term,
                "votedFor", now.votedFor,
                "commitIndex", now.commitIndex,
                "lastApplied", now.lastApplied,
                "lastLogIndex", now.lastIndex(),
                "lastLogTerm", now.log.isEmpty() ? now.snapshotTerm : now.entryAt(now.lastIndex()).getTerm());
        boolean isFirst = before == null;
        // These fields keep the checker from guessing an action for a line that has none.
        boolean hasNoAction = !input.containsKey("action");
        if (hasNoAction) state.putAll(fields("transferTarget", null, "readRound", readRound));
        if ("BeginReadRound".equals(input.get("action"))) state.put("readRound", readRound);
        if (isFirst || hasNoAction || now.snapshotIndex != before.snapshotIndex)
            state.put("snapshot", fields("lastIncludedIndex", now.snapshotIndex, "lastIncludedTerm", now.snapshotTerm));
        if (state.containsKey("snapshot") || !now.log.equals(before.log)) state.put("logTail", logTail(now));
        // A server that waits to join the group has no configuration.
        if (!now.configuration.get("voters").equals(List.of())
                && (state.containsKey("logTail") || !now.configuration.equals(before.configuration)))
            state.put("configuration", now.configuration);
        Map<String, Object> line = fields("server", server.id);
        line.putAll(input);
        line.put("state", state);
        line.putIfAbsent("sent", List.of());
        if (isFirst || now.lastApplied != before.lastApplied) line.put("digest", Integer.toHexString(server.machine.hash));
        server.trace.write(line);
        if (!now.leads()) readRound = 0;
        if (!now.leads() || !now.configuration.equals(before.configuration)) readOfRound = null;
        before = now;
    }

    private Map<String, Object> logTail(View now) {
        long from = now.snapshotIndex + 1;
        while (before != null && from <= now.lastIndex() && now.entryAt(from).equals(before.entryAt(from))) from++;
        List<LogEntryProto> tail = now.log.subList((int) (from - now.snapshotIndex - 1), now.log.size());
        return fields("from", from, "entries", server.trace.entries(tail));
    }

    private View view() {
        try {
            DivisionInfo info = server.division.getInfo();
            if (!info.isCandidate()) campaignRole = "Follower";
            SnapshotInfo snapshot = server.machine.getLatestSnapshot();
            TermIndex base = snapshot == null ? TermIndex.INITIAL_VALUE : snapshot.getTermIndex();
            RaftLog log = server.division.getRaftLog();
            List<LogEntryProto> entries = new ArrayList<>();
            for (long index = base.getIndex() + 1; index < log.getNextIndex(); index++)
                entries.add(Objects.requireNonNull(log.get(index), "the log has a gap"));
            RaftStorageMetadata metadata = server.division.getRaftStorage().getMetadataFile().getMetadata();
            String votedFor = Objects.toString(metadata.getVotedFor(), "");
            return new View(
                    info.isLeader() ? "Leader" : campaignRole,
                    info.getCurrentTerm(),
                    votedFor.isEmpty() ? null : votedFor,
                    log.getLastCommittedIndex() + 1,
                    server.machine.getLastAppliedTermIndex().getIndex() + 1,
                    base.getIndex() + 1,
                    base.getTerm(),
                    entries,
                    Trace.configuration(server.division.getRaftConf()));
        } catch (IOException | RuntimeException failure) {
            throw Main.abort(failure);
        }
    }
}
