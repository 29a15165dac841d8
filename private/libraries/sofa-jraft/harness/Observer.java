package harness;

import static rafttrace.Recorder.fields;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import harness.Network.Packet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;

/** Turns the steps of one node into trace lines, by comparing its state before and after each step. */
final class Observer {
    private final String id;
    private final NodeImpl node;
    private final HashMachine machine;
    private final Trace trace;

    private View before;
    /** True during a round of pre-votes, in which the library's state is still STATE_FOLLOWER. */
    private boolean isPreCandidate;

    private String transferTarget;
    private String begunRead;
    private final Queue<String> servedReads = new ConcurrentLinkedQueue<>();
    /** The number of heartbeat rounds that the node has started for reads as the leader of this term. */
    private long readRound;
    /** The local read that started the latest round, or null if the configuration has changed since. */
    private String readOfRound;

    /** The node's state while its threads are idle. {@code log} has the entries after the snapshot. */
    private record View(
            State state,
            long term,
            String votedFor,
            long commitIndex,
            long lastApplied,
            long snapshotIndex,
            List<Map<String, Object>> log,
            Map<String, Object> configuration) {
        boolean leads() {
            return state == State.STATE_LEADER || state == State.STATE_TRANSFERRING;
        }

        long lastIndex() {
            return snapshotIndex + log.size();
        }

        Map<String, Object> entryAt(long index) {
            return index > snapshotIndex && index <= lastIndex() ? log.get((int) (index - snapshotIndex - 1)) : null;
        }
    }

    Observer(String id, NodeImpl node, HashMachine machine, Trace trace) {
        this.id = id;
        this.node = node;
        this.machine = machine;
        this.trace = trace;
    }

    void onTransferRequested(String target) {
        transferTarget = target;
    }

    void onReadBegun(String readId) {
        begunRead = readId;
    }

    void onReadServed(String readId) {
        servedReads.add(readId);
    }

    /** Records the state that the node has recovered from its disk. */
    void recordStart() {
        View now = view();
        if (trace.isRestart(id)) trace.write(line(fields("action", "Restart"), now, List.of()));
        before = now;
    }

    /** Records a step, unless it has no visible effect. Returns its packets, marked with the read round. */
    List<Packet> recordStep(Packet received, List<Packet> outbox) {
        View now = view();
        Map<String, Object> message = received == null ? null : Trace.message(received);
        boolean hasFailed = message != null && isFailedDownload(message, outbox);
        if (message != null && isDiscarded(message, now) || hasFailed && now.term == before.term) message = null;
        boolean isRead = begunRead != null
                || received != null && received.response() == null && received.call().request() instanceof ReadIndexRequest;
        boolean beginsRound = isRead && sends(outbox, "AppendEntriesRequest");
        if (!now.leads() || now.term != before.term) readRound = 0;
        if (!now.leads() || !now.configuration.equals(before.configuration)) readOfRound = null;
        if (beginsRound) {
            readRound++;
            readOfRound = begunRead;
        }
        trackPreVotes(message, outbox, now);

        List<Packet> packets = outbox.stream()
                .map(packet -> packet.response() == null ? new Packet(packet.call(), null, readRound) : packet)
                .toList();
        List<Map<String, Object>> sent = packets.stream().map(Trace::message).filter(Objects::nonNull).toList();
        Map<String, Object> input = message != null
                ? fields("action", hasFailed ? "UpdateTerm" : "Handle" + message.get("type"), "message", message)
                : beginsRound ? fields("action", "BeginReadRound") : localAction(now, outbox);
        if (begunRead != null) input.put("reads", fields("begun", List.of(begunRead)));
        if (!input.isEmpty() || !sent.isEmpty() || !now.equals(before)) trace.write(line(input, now, sent));
        before = now;
        begunRead = null;
        recordServedReads();
        return packets;
    }

    /** Returns true if the library dropped a response without looking at its term, which is the same as a loss. */
    private static boolean isDiscarded(Map<String, Object> message, View now) {
        String type = (String) message.get("type");
        boolean isPreVoteGrant = type.equals("PreVoteResponse") && message.get("voteGranted").equals(true);
        return type.endsWith("Response") && !isPreVoteGrant && (long) message.get("term") > now.term;
    }

    /** Returns true if the node responded to a snapshot with an error, and so used at most the request's term. */
    private static boolean isFailedDownload(Map<String, Object> message, List<Packet> outbox) {
        return message.get("type").equals("InstallSnapshotRequest") && !sends(outbox, "InstallSnapshotResponse");
    }

    private void trackPreVotes(Map<String, Object> message, List<Packet> outbox, View now) {
        boolean hearsFromLeader = message != null
                && List.of("AppendEntriesRequest", "InstallSnapshotRequest").contains(message.get("type"))
                && message.get("term").equals(now.term);
        if (hearsFromLeader || now.term != before.term) isPreCandidate = false;
        if (sends(outbox, "PreVoteRequest")) isPreCandidate = true;
    }

    /** The specification knows only the leader's latest round, so other reads get no action. */
    private void recordServedReads() {
        for (String read; (read = servedReads.poll()) != null; ) {
            Map<String, Object> input = read.equals(readOfRound) ? fields("action", "ServeRead") : fields();
            input.put("reads", fields("served", List.of(read)));
            trace.write(line(input, before, List.of()));
        }
    }

    private static boolean sends(List<Packet> packets, String type) {
        return packets.stream().map(Trace::message).anyMatch(m -> m != null && m.get("type").equals(type));
    }

    /** Returns the action of a step without a message, or no fields if it has none. */
    private Map<String, Object> localAction(View now, List<Packet> outbox) {
        if (sends(outbox, "PreVoteRequest") || now.term > before.term && now.leads())
            return fields("action", "BecomePreCandidate");
        // The term came from a TimeoutNowResponse, which the trace format lacks.
        if (now.term > before.term) return fields("action", "UpdateTerm");
        if (now.snapshotIndex > before.snapshotIndex) return fields("action", "TakeSnapshot");
        if (before.leads() && now.lastIndex() > before.lastIndex()) return appendAction(now);
        if (before.leads() && now.term == before.term && now.state != before.state) {
            if (!now.leads()) return fields("action", "QuorumContactLapsed");
            if (now.state == State.STATE_LEADER) return fields("action", "AbortTransfer");
            return fields("action", "TransferLeadership", "args", fields("j", transferTarget));
        }
        if (sends(outbox, "AppendEntriesRequest")) return fields("action", "AppendEntries");
        return sends(outbox, "InstallSnapshotRequest") ? fields("action", "InstallSnapshot") : fields();
    }

    private Map<String, Object> appendAction(View now) {
        Map<String, Object> entry = now.entryAt(before.lastIndex() + 1);
        if (!(entry.get("configuration") instanceof Map<?, ?> next))
            return fields("action", "ClientRequest", "args", fields("v", entry.get("value")));
        if (!next.get("newVoters").equals(List.of()))
            return fields("action", "ChangeConfiguration", "args", fields("newVoters", next.get("newVoters")));
        boolean adds = ((List<?>) next.get("learners")).size() > ((List<?>) before.configuration.get("learners")).size();
        return fields("action", adds ? "AddLearner" : "RemoveLearner");
    }

    /** Returns a line. It has the log, snapshot, configuration, and digest only if they have changed. */
    private Map<String, Object> line(Map<String, Object> input, View now, List<Map<String, Object>> sent) {
        LogManager log = Fields.read(node, "logManager");
        Map<String, Object> state = fields(
                "role", role(now),
                "currentTerm", now.term,
                "votedFor", now.votedFor,
                "commitIndex", now.commitIndex,
                "lastApplied", now.lastApplied,
                "lastLogIndex", now.lastIndex(),
                "lastLogTerm", log.getTerm(now.lastIndex()));
        boolean isFirst = before == null;
        if (isFirst || now.snapshotIndex != before.snapshotIndex) state.put("snapshot", snapshot());
        if (isFirst || !now.log.equals(before.log) || state.containsKey("snapshot")) state.put("logTail", logTail(now));
        boolean hasConfiguration = !now.configuration.get("voters").equals(List.of());
        boolean isElected = !isFirst && now.leads() && !before.leads();
        if (hasConfiguration && (isFirst || isElected || !now.configuration.equals(before.configuration)))
            state.put("configuration", now.configuration);
        Map<String, Object> line = fields("server", id);
        line.putAll(input);
        line.putAll(fields("state", state, "sent", sent));
        if (isFirst || now.lastApplied != before.lastApplied) line.put("digest", Integer.toHexString(machine.hash));
        return line;
    }

    private String role(View now) {
        if (now.leads()) return "Leader";
        if (now.state == State.STATE_CANDIDATE) return "Candidate";
        return isPreCandidate ? "PreCandidate" : "Follower";
    }

    private Map<String, Object> logTail(View now) {
        long from = now.snapshotIndex + 1;
        while (before != null && from <= now.lastIndex() && now.entryAt(from).equals(before.entryAt(from))) from++;
        return fields("from", from, "entries", now.log.subList((int) (from - now.snapshotIndex - 1), now.log.size()));
    }

    private ConfigurationEntry snapshotConfiguration() {
        return Fields.<ConfigurationManager>read(node, "configManager").getSnapshot();
    }

    private Map<String, Object> snapshot() {
        ConfigurationEntry last = snapshotConfiguration();
        Map<String, Object> snapshot =
                fields("lastIncludedIndex", last.getId().getIndex(), "lastIncludedTerm", last.getId().getTerm());
        if (!last.isEmpty()) snapshot.put("configuration", Trace.configuration(last));
        return snapshot;
    }

    private View view() {
        LogManager log = Fields.read(node, "logManager");
        FSMCaller applier = Fields.read(node, "fsmCaller");
        PeerId votedFor = Fields.read(node, "votedId");
        long snapshotIndex = snapshotConfiguration().getId().getIndex();
        return new View(
                node.getNodeState(),
                Fields.<Long>read(node, "currTerm"),
                votedFor.isEmpty() ? null : votedFor.getIp(),
                // Installing a snapshot raises only the second index.
                Math.max(Fields.<BallotBox>read(node, "ballotBox").getLastCommittedIndex(), applier.getLastCommittedIndex()),
                applier.getLastAppliedIndex(),
                snapshotIndex,
                LongStream.rangeClosed(snapshotIndex + 1, log.getLastLogIndex())
                        .mapToObj(index -> Trace.entry(log.getEntry(index)))
                        .toList(),
                Trace.configuration(Fields.read(node, "conf")));
    }
}
