package harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static rafttrace.Recorder.fields;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import harness.Network.Packet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import rafttrace.Recorder;

/** Writes the lines of all servers to one file, and translates the library's values to the trace format. */
final class Trace {
    private final Recorder recorder;
    private final Set<String> started = new HashSet<>();
    private int length;

    Trace(List<String> servers, List<String> initialVoters, long seed, boolean mayLoseTail) {
        recorder = new Recorder("cluster", servers, fields(
                "implementation", fields("name", "sofa-jraft", "version", "1.4.1"),
                "seed", seed,
                "initialVoters", initialVoters,
                "options", List.of("PreVote", "LeadershipTransfer", "JointConsensus", "Compaction", "ReadIndex"),
                "complete", List.of("changes", "steps", "received"),
                "order", "real-time",
                "membership", "on-append",
                "logMayLoseTail", mayLoseTail));
    }

    int length() {
        return length;
    }

    /** Notes that a server has started. Returns true if it has run before. */
    boolean isRestart(String server) {
        return !started.add(server);
    }

    void write(Map<String, Object> line) {
        recorder.record(line);
        recorder.flush();
        length++;
    }

    /** Returns a packet as a message, or null for errors and for calls that the trace format lacks. */
    static Map<String, Object> message(Packet packet) {
        Message request = packet.call().request();
        Map<String, Object> message = packet.response() == null ? request(request) : response(request, packet.response());
        if (message == null) return null;
        message.putAll(fields("source", packet.source(), "dest", packet.dest()));
        if (request instanceof AppendEntriesRequest) {
            boolean isStale = !message.get("term").equals(((AppendEntriesRequest) request).getTerm());
            message.put("readRound", isStale ? 0 : packet.readRound());
        }
        return message;
    }

    private static Map<String, Object> request(Message request) {
        if (request instanceof RequestVoteRequest m)
            return fields(
                    "type", m.getPreVote() ? "PreVoteRequest" : "RequestVoteRequest",
                    "term", m.getTerm(),
                    "lastLogIndex", m.getLastLogIndex(),
                    "lastLogTerm", m.getLastLogTerm());
        if (request instanceof AppendEntriesRequest m)
            return fields(
                    "type", "AppendEntriesRequest",
                    "term", m.getTerm(),
                    "prevLogIndex", m.getPrevLogIndex(),
                    "prevLogTerm", m.getPrevLogTerm(),
                    "entries", entries(m),
                    "leaderCommit", m.getCommittedIndex());
        if (request instanceof InstallSnapshotRequest m) {
            SnapshotMeta meta = m.getMeta();
            return fields(
                    "type", "InstallSnapshotRequest",
                    "term", m.getTerm(),
                    "lastIncludedIndex", meta.getLastIncludedIndex(),
                    "lastIncludedTerm", meta.getLastIncludedTerm(),
                    "configuration", configuration(meta.getPeersList(), meta.getOldPeersList(), meta.getLearnersList()),
                    "done", true);
        }
        return request instanceof TimeoutNowRequest m ? fields("type", "TimeoutNowRequest", "term", m.getTerm()) : null;
    }

    /** Takes from the request the fields that the library's responses leave implicit. */
    private static Map<String, Object> response(Message request, Message response) {
        if (request instanceof RequestVoteRequest asked && response instanceof RequestVoteResponse m)
            return fields(
                    "type", asked.getPreVote() ? "PreVoteResponse" : "RequestVoteResponse",
                    "term", asked.getPreVote() && m.getGranted() ? asked.getTerm() : m.getTerm(),
                    "voteGranted", m.getGranted());
        if (request instanceof AppendEntriesRequest asked && response instanceof AppendEntriesResponse m)
            return fields(
                    "type", "AppendEntriesResponse",
                    "term", m.getTerm(),
                    "success", m.getSuccess(),
                    "matchIndex", m.getSuccess() ? asked.getPrevLogIndex() + asked.getEntriesCount() : 0);
        if (request instanceof InstallSnapshotRequest asked && response instanceof InstallSnapshotResponse m)
            return fields(
                    "type", "InstallSnapshotResponse",
                    "term", m.getTerm(),
                    "lastIncludedIndex", asked.getMeta().getLastIncludedIndex(),
                    "done", m.getSuccess());
        return null;
    }

    private static List<Map<String, Object>> entries(AppendEntriesRequest request) {
        List<Map<String, Object>> entries = new ArrayList<>();
        int offset = 0;
        for (EntryMeta meta : request.getEntriesList()) {
            String value = request.getData().substring(offset, offset += (int) meta.getDataLen()).toStringUtf8();
            entries.add(meta.getPeersCount() == 0
                    ? fields("term", meta.getTerm(), "value", value)
                    : fields(
                            "term", meta.getTerm(),
                            "configuration",
                                    configuration(meta.getPeersList(), meta.getOldPeersList(), meta.getLearnersList())));
        }
        return entries;
    }

    static Map<String, Object> entry(LogEntry entry) {
        long term = entry.getId().getTerm();
        return entry.getPeers() == null
                ? fields("term", term, "value", UTF_8.decode(entry.getData().slice()).toString())
                : fields("term", term, "configuration", configuration(Disk.configurationOf(entry)));
    }

    static Map<String, Object> configuration(ConfigurationEntry entry) {
        return configuration(entry.getConf().getPeers(), entry.getOldConf().getPeers(), entry.getConf().getLearners());
    }

    private static Map<String, Object> configuration(Collection<?> peers, Collection<?> oldPeers, Collection<?> learners) {
        return fields(
                "voters", ids(oldPeers.isEmpty() ? peers : oldPeers),
                "newVoters", ids(oldPeers.isEmpty() ? List.of() : peers),
                "learners", ids(learners));
    }

    /** Returns the sorted IDs of peers, which are {@link PeerId} values or their strings. */
    private static List<String> ids(Collection<?> peers) {
        return peers.stream().map(peer -> peer.toString().split(":")[0]).sorted().toList();
    }
}
