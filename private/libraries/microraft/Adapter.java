import static rafttrace.Recorder.fields;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The adapter for MicroRaft. See docs/reference/adapter-protocol.md for the protocol. */
final class Adapter {
    private static final Gson JSON = new GsonBuilder().serializeNulls().create();
    private static final String TRACES = System.getenv().getOrDefault("RAFT_TRACE", "");

    private static final List<String> ALWAYS_ON = List.of("LeaderNoOp", "PreVote", "CheckQuorum");
    private static final List<String> ON_REQUEST = List.of("LeadershipTransfer", "SingleServerChanges", "Compaction", "ReadIndex");
    private static final List<String> AUTOMATIC = List.of(
            "UpdateTerm", "RequestPreVote", "BecomeCandidate", "RequestVote", "BecomeLeader", "AppendEntries",
            "InstallSnapshot", "AdvanceCommitIndex", "ApplyEntry", "TimeoutNow", "StepDown", "ServeRead");
    /** MicroRaft can serve a read late, because it queues the read or notices the quorum only at the next response. */
    private static final List<String> DECLINED = List.of("ServeRead");
    /**
     * MicroRaft limits the learners, and rejects several requests during or after a removal. When a
     * change makes a quorum smaller, the leader notices only at the next response.
     */
    private static final List<String> DECLINED_WITH_CHANGES = List.of(
            "AddServer", "AddLearner", "ClientRequest", "TransferLeadership", "TakeSnapshot", "QuorumContactLapsed",
            "AdvanceCommitIndex", "BeginReadRound");
    /** See {@code accepted} in Library.ts for the reasons. */
    private static final List<String> ACCEPTED = List.of(
            "InstallSnapshotResponse.not-sent",
            "AppendEntriesRequest.leaderCommit-higher",
            "HandleAppendEntriesResponse.commitIndex-higher",
            "HandleAppendEntriesResponse.readIndex-lower");

    record Init(List<String> servers, List<String> initialVoters, List<String> options) {}

    record Event(String server, String action, Map<String, String> args, JsonObject message, JsonObject meanwhile, Integer crash) {}

    private record Request(Init init, Event event) {}

    private final Map<String, Server> servers = new HashMap<>();
    private Init init;

    public static void main(String[] args) throws IOException {
        var adapter = new Adapter();
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            Request request = JSON.fromJson(line, Request.class);
            System.out.println(JSON.toJson(request.event() == null ? adapter.reset(request.init()) : adapter.handle(request.event())));
        }
    }

    private Map<String, Object> handle(Event event) {
        if (event.action().startsWith("Add") && servers.get(event.args().get("j")).isTerminated())
            return fields("refused", "the new member is not running");
        // The recorder holds back a task's messages, which would hide the order of its writes and sends.
        if (event.crash() != null) servers.values().forEach(Server::stopRecording);
        return servers.get(event.server()).handle(event);
    }

    private Map<String, Object> reset(Init requested) throws IOException {
        if (requested != null) init = requested;
        servers.values().forEach(Server::stopRecording);
        servers.clear();
        if (!TRACES.isEmpty()) deleteTraces();
        var network = new Network();
        var voters = Objects.requireNonNullElse(init.initialVoters(), init.servers());
        for (String name : init.servers()) servers.put(name, new Server(name, init.servers(), voters, network));

        var options = new ArrayList<>(ALWAYS_ON);
        ON_REQUEST.stream().filter(init.options()::contains).forEach(options::add);
        var mayDecline = new ArrayList<>(DECLINED);
        if (options.contains("SingleServerChanges")) {
            options.add("ProgressReset");
            mayDecline.addAll(DECLINED_WITH_CHANGES);
        }
        return fields("ready", true, "implementation", fields("name", "MicroRaft", "version", "0.9"), "options", options,
                "does", AUTOMATIC, "mayDecline", mayDecline, "accept", ACCEPTED, "can", List.of("anyRole", "crash", "meanwhile", "shorten"));
    }

    private static void deleteTraces() throws IOException {
        try (var traces = Files.newDirectoryStream(Files.createDirectories(Path.of(TRACES)), "*.ndjson")) {
            for (Path trace : traces) Files.delete(trace);
        }
    }
}
