package harness;

import static harness.Scheduler.random;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs five Ratis servers under random requests and faults, and writes their trace to RAFT_TRACE.
 *
 * <p>Usage: {@code Main SEED LINES STORAGE_DIRECTORY}
 */
public final class Main {
    private static final List<String> IDS = List.of("s1", "s2", "s3", "s4", "s5");
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

    private final Network network = new Network();
    private final List<String> initialVoters = IDS.subList(0, 3 + random.nextInt(3));
    // Some runs omit a feature, so that its bugs cannot hide the other failures of every run.
    private final boolean hasChanges = random.nextBoolean();
    private final boolean hasSnapshots = random.nextInt(3) > 0;
    private final boolean hasReads = random.nextInt(4) == 0;

    private final Path storage;
    private final Trace trace;
    private final RaftProperties settings = new RaftProperties();
    private long callId;

    private Main(long seed, Path storage) {
        this.storage = storage;
        trace = new Trace(IDS, initialVoters, seed, random.nextInt(4) > 0);
        settings.set(RaftConfigKeys.Rpc.TYPE_KEY, Transport.class.getName());
        RaftServerConfigKeys.LeaderElection.setPreVote(settings, trace.hasPreVote);
        RaftServerConfigKeys.Read.setOption(settings, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(settings, pick(List.of(1, 3, 1000)));
        // The remaining settings scale the library's sizes and delays down to a short run.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, SizeInBytes.valueOf("4KB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(settings, SizeInBytes.valueOf("8KB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(settings, SizeInBytes.valueOf("1KB"));
        RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf(pick(List.of(256, 1024))));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(settings, 1000);
        RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(settings, true);
        RaftServerConfigKeys.Snapshot.setCreationGap(settings, 1);
        RaftServerConfigKeys.setStagingTimeout(settings, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(settings, TimeDuration.ONE_SECOND);
    }

    public static void main(String[] args) {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> abort(error));
        long seed = Long.parseLong(args[0]);
        // The first values from nearby seeds are alike unless the seed is scrambled.
        random.setSeed(seed * 0x9E3779B97F4A7C15L);
        new Main(seed, Path.of(args[2])).run(Integer.parseInt(args[1]));
        Runtime.getRuntime().halt(0);
    }

    /** Ends the JVM after a failure of the harness, which the library would catch if it were thrown. */
    static Error abort(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(2);
        return new AssertionError(error);
    }

    private void run(int lines) {
        IDS.forEach(this::start);
        repeat(150, this::request);
        repeat(800, this::fault);
        while (trace.length() < lines) Scheduler.runNextEvent();
    }

    /** Runs an action forever, at random intervals below the given number of milliseconds. */
    private static void repeat(int maxIntervalMs, Runnable action) {
        Scheduler.schedule(MILLISECONDS.toNanos(random.nextInt(maxIntervalMs)), () -> {
            action.run();
            repeat(maxIntervalMs, action);
        });
    }

    /** Starts a server. One that is not an initial voter starts without peers, and waits to be added. */
    private void start(String id) {
        Server server = new Server(id, network, trace);
        network.servers.put(id, server);
        List<String> voters = initialVoters.contains(id) ? initialVoters : List.of();
        server.start(RaftGroup.valueOf(GROUP, peers(voters, RaftPeerRole.FOLLOWER)), settings, storage.resolve(id));
    }

    private static List<RaftPeer> peers(List<String> ids, RaftPeerRole role) {
        return ids.stream().map(id -> RaftPeer.newBuilder().setId(id).setStartupRole(role).build()).toList();
    }

    private static <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Server anyServer() {
        return network.servers.get(pick(IDS));
    }

    /** Returns a leader of any term, or any server if there is none. */
    private Server leader() {
        List<Server> leaders = network.servers.values().stream()
                .filter(server -> server.isUp() && server.division.getInfo().isLeader())
                .toList();
        return leaders.isEmpty() ? anyServer() : pick(leaders);
    }

    private void request() {
        int kind = random.nextInt(20);
        Server server = kind >= 16 ? anyServer() : leader();
        RaftPeerId id = RaftPeerId.valueOf(server.id);
        ClientId client = ClientId.valueOf(new UUID(0, ++callId));
        server.run(() -> {
            switch (kind) {
                case 0 -> server.raft.transferLeadershipAsync(
                        new TransferLeadershipRequest(client, id, GROUP, callId, RaftPeerId.valueOf(pick(IDS)), 300));
                case 1, 2 -> {
                    if (hasChanges) change(server, client, kind == 1);
                }
                case 3, 4, 16, 17 -> {
                    if (hasSnapshots)
                        server.raft.snapshotManagementAsync(
                                SnapshotManagementRequest.newCreate(client, id, GROUP, callId, 300));
                }
                case 5, 6, 7, 8, 18, 19 -> {
                    if (!hasReads) return;
                    server.observer.onReadBegun("r" + callId);
                    submit(server, RaftClientRequest.readRequestType(), "r" + callId);
                }
                default -> write(server);
            }
        });
    }

    private void write(Server server) throws IOException {
        submit(server, RaftClientRequest.writeRequestType(), "x" + ++callId);
    }

    private void submit(Server server, RaftClientRequest.Type type, String text) throws IOException {
        server.raft.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.valueOf(new UUID(0, callId)))
                .setServerId(server.raft.getId())
                .setGroupId(GROUP)
                .setCallId(callId)
                .setMessage(Message.valueOf(text))
                .setType(type)
                .build());
    }

    /** Asks for any nonempty set of voters, which may promote listeners, or adds or removes one listener. */
    private void change(Server server, ClientId client, boolean changesVoters) throws IOException {
        RaftConfiguration current = server.division.getRaftConf();
        List<String> voters = Trace.ids(current.getCurrentPeers());
        List<String> listeners = new ArrayList<>(Trace.ids(current.getCurrentPeers(RaftPeerRole.LISTENER)));
        if (changesVoters) {
            voters = new ArrayList<>(IDS);
            Collections.shuffle(voters, random);
            voters = voters.subList(0, 1 + Math.max(random.nextInt(5), random.nextInt(5)));
        } else {
            String id = pick(IDS);
            if (!listeners.remove(id)) listeners.add(id);
        }
        listeners.removeAll(voters);
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInNewConf(peers(voters, RaftPeerRole.FOLLOWER))
                .setListenersInNewConf(peers(listeners, RaftPeerRole.LISTENER))
                .build();
        server.raft.setConfigurationAsync(
                new SetConfigurationRequest(client, server.raft.getId(), GROUP, callId, arguments));
    }

    private void fault() {
        for (String id : IDS) if (!network.servers.get(id).isUp() && random.nextInt(4) > 0) start(id);
        Server victim = random.nextBoolean() ? leader() : anyServer();
        switch (random.nextInt(12)) {
            case 0 -> network.partition(List.of(victim.id));
            case 1 -> network.partition(List.of(victim.id, pick(IDS)));
            case 2 -> network.cut(victim.id, pick(IDS));
            case 3 -> victim.crash();
            case 4 -> {
                victim.crash();
                start(victim.id);
            }
            case 5 -> {
                // A leader that is cut off gets a long suffix that never commits.
                network.partition(List.of(victim.id));
                for (int count = 0; count < 12; count++) victim.run(() -> write(victim));
            }
            default -> network.heal();
        }
    }
}
