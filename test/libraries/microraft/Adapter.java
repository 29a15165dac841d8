import com.google.gson.*;
import io.microraft.*;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.*;
import io.microraft.transport.Transport;
import java.io.IOException;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import rafttrace.MicroRaftRecorder;

/**
 * The adapter of MicroRaft (docs/Adapters.md). It answers with what the recorder has written meanwhile. No timer fires by
 * itself, and an election begins as if its pre-votes had been granted.
 */
final class Adapter {
    private static final Gson JSON = new GsonBuilder().serializeNulls().create();
    private static final List<String> OPTIONS = List.of("LeaderNoOp", "CheckQuorum", "SingleServerChanges");
    private static final List<String> DOES = List.of(
            "UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries", "StepDown");
    private static final long BEYOND_ANY_TIMEOUT_MILLIS = 60_000;

    private record Init(List<String> servers, List<String> initialVoters, List<String> options) {}

    private record Event(String server, String action, Map<String, String> args, JsonObject message) {}

    private record Question(Init init, Event event) {}

    private final Map<String, Server> servers = new HashMap<>();
    /** All that was sent; the note of a message is its place here. */
    private final List<RaftMessage> sent = new ArrayList<>();
    private Init init;

    public static void main(String[] args) throws IOException {
        Adapter adapter = new Adapter();
        for (Scanner in = new Scanner(System.in); in.hasNextLine(); )
            System.out.println(JSON.toJson(adapter.answer(JSON.fromJson(in.nextLine(), Question.class))));
    }

    private Object answer(Question asked) throws IOException {
        if (asked.event() != null) return servers.get(asked.event().server()).take(asked.event());
        if (asked.init() != null) init = asked.init();
        for (String option : init.options())
            if (!OPTIONS.contains(option)) return Map.of("refused", "the adapter has no " + option);
        for (String name : init.servers()) servers.put(name, new Server(name));
        return Map.of("ready", true, "implementation", Map.of("name", "MicroRaft"), "options", OPTIONS, "does", DOES);
    }

    private static List<RaftEndpoint> ids(List<String> names) {
        return names.stream().<RaftEndpoint>map(Cluster.Id::new).toList();
    }

    private final class Server implements RaftNodeExecutor, Transport {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final Disk disk = new Disk();
        private final Path trace;
        private RaftNodeImpl node;
        private JsonElement state = new JsonObject();
        private int linesRead = 1;
        private long now;

        Server(String name) throws IOException {
            trace = Path.of(System.getenv("RAFT_TRACE"), name + ".ndjson");
            Files.deleteIfExists(trace);
            var founders = ids(Objects.requireNonNullElse(init.initialVoters(), init.servers()));
            start(RaftNode.newBuilder().setLocalEndpoint(new Cluster.Id(name)).setInitialGroupMembers(founders));
        }

        private void start(RaftNode.RaftNodeBuilder builder) {
            InstantSource time = () -> Instant.ofEpochMilli(now);
            builder.setGroupId("group").setConfig(RaftConfig.newBuilder().setAppendEntriesRequestBatchSize(1).build());
            builder.setStore(disk).setStateMachine(new Cluster.Stateless()).setClock(time.withZone(ZoneOffset.UTC));
            node = (RaftNodeImpl) MicroRaftRecorder.build(builder, this, this, ids(init.servers()), Cluster::text);
            node.start();
            work();
            now += BEYOND_ANY_TIMEOUT_MILLIS;
        }

        private void work() {
            while (!tasks.isEmpty()) tasks.remove().run();
        }

        Object take(Event event) throws IOException {
            int note = sent.size();
            if (event.message() != null) node.handle(sent.get(event.message().get("note").getAsInt()));
            else if (event.action().equals("Restart")) start(RaftNode.newBuilder().setRestoredState(disk.recover()));
            else node.getExecutor().execute(() -> act(event.action(), event.args()));
            work();
            List<String> lines = Files.readAllLines(trace);
            if (event.message() != null && lines.size() == linesRead && sent.size() > note)
                return Map.of("lost", "the server disregards it");
            JsonArray said = new JsonArray();
            while (linesRead < lines.size()) {
                JsonObject line = JSON.fromJson(lines.get(linesRead++), JsonObject.class);
                state = line.get("state");
                said.addAll(line.getAsJsonArray("sent"));
            }
            for (JsonElement one : said) one.getAsJsonObject().addProperty("note", note++);
            return Map.of("state", state, "sent", said);
        }

        private void act(String action, Map<String, String> args) {
            switch (action) {
                case "Timeout" -> {
                    if (node.state().role() != RaftRole.LEARNER) node.toCandidate(true);
                }
                case "LeaderContactLapsed" -> now += BEYOND_ANY_TIMEOUT_MILLIS;
                case "QuorumContactLapsed" -> {
                    now += BEYOND_ANY_TIMEOUT_MILLIS;
                    node.demoteToFollowerIfQuorumHeartbeatTimeoutElapsed();
                }
                case "AppendEntries" -> {
                    node.state().leaderState().getFollowerStates().values().forEach(known -> known.resetRequestBackoff());
                    node.broadcastAppendEntriesRequest();
                }
                case "ClientRequest" -> node.replicate(args.get("v"));
                case "AddServer" -> change(args.get("j"), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
                case "AddLearner" -> change(args.get("j"), MembershipChangeMode.ADD_LEARNER);
                case "RemoveServer", "RemoveLearner" -> change(args.get("j"), MembershipChangeMode.REMOVE_MEMBER);
                default -> throw new IllegalArgumentException("none of the options has " + action);
            }
        }

        private void change(String whom, MembershipChangeMode mode) {
            node.changeMembership(new Cluster.Id(whom), mode, node.getCommittedMembers().getLogIndex());
        }

        public void execute(Runnable task) {
            tasks.add(task);
        }

        public void submit(Runnable task) {
            tasks.add(task);
        }

        public void schedule(Runnable task, long delay, TimeUnit unit) {}

        public void send(RaftEndpoint target, RaftMessage message) {
            if (!(message instanceof PreVoteRequest)) sent.add(message);
        }

        public boolean isReachable(RaftEndpoint target) {
            return true;
        }
    }
}
