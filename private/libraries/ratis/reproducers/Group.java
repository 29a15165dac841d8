import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs unmodified Ratis servers in one JVM, over a transport that can drop requests. Election timeouts
 * last for days, so a server campaigns only when the program tells it to.
 */
public final class Group {
    static {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
    }

    private static final RaftGroupId ID = RaftGroupId.randomId();
    private static final Map<String, RaftServer> servers = new ConcurrentHashMap<>();
    private static List<String> initialPeers;
    private static Path directory;

    /** The settings that a program adds before it starts the servers. */
    static final RaftProperties settings = new RaftProperties();

    /** Decides which requests arrive. */
    static volatile Filter network = (from, to, request) -> true;

    interface Filter {
        boolean delivers(String from, String to, Object request);
    }

    /** Starts the servers and runs a scenario. Exits with 1 if it returns true, and with 2 if it throws. */
    static void run(String path, List<String> peers, Callable<Boolean> scenario) {
        try {
            directory = Files.createTempDirectory(Path.of(path), "ratis");
            initialPeers = peers;
            for (String id : peers) start(id, false);
            boolean isReproduced = scenario.call();
            System.out.println(isReproduced ? "REPRODUCED" : "not reproduced");
            Runtime.getRuntime().halt(isReproduced ? 1 : 0);
        } catch (Throwable error) {
            error.printStackTrace();
            Runtime.getRuntime().halt(2);
        }
    }

    private static void start(String id, boolean campaigns) throws IOException {
        Path storage = directory.resolve(id);
        RaftProperties properties = new RaftProperties(settings);
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, Transport.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(20, TimeUnit.DAYS));
        if (campaigns) RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(id))
                .setGroup(RaftGroup.valueOf(ID, peers(initialPeers)))
                .setProperties(properties)
                .setStateMachine(new ListMachine())
                .setOption(Files.exists(storage) ? RaftStorage.StartupOption.RECOVER : RaftStorage.StartupOption.FORMAT)
                .build();
        servers.put(id, server);
        server.start();
    }

    private static List<RaftPeer> peers(List<String> ids) {
        return ids.stream().map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
    }

    static RaftServer server(String id) {
        return servers.get(id);
    }

    static RaftServer.Division division(String id) throws IOException {
        return server(id).getDivision(ID);
    }

    /** Returns the commands that a server has applied. */
    static List<String> applied(String id) throws IOException {
        return ((ListMachine) division(id).getStateMachine()).commands;
    }

    /** Delivers only the requests between the given servers. */
    static void connectOnly(String... ids) {
        network = (from, to, request) -> List.of(ids).containsAll(List.of(from, to));
    }

    /** Returns true as soon as the condition holds, or false after the given time. */
    static boolean holdsWithin(int seconds, Callable<Boolean> condition) throws Exception {
        for (int attempt = 0; attempt < seconds * 50; attempt++) {
            if (condition.call()) return true;
            Thread.sleep(20);
        }
        return false;
    }

    static void await(Callable<Boolean> condition) throws Exception {
        if (!holdsWithin(60, condition)) throw new TimeoutException();
    }

    static long lastIndex(String id) throws IOException {
        return division(id).getRaftLog().getNextIndex() - 1;
    }

    /** Waits until each follower has applied the leader's whole log. */
    static void awaitLog(String leader, String... followers) throws Exception {
        for (String id : followers) await(() -> division(id).getInfo().getLastAppliedIndex() == lastIndex(leader));
    }

    /** Restarts a server with a short first election timeout until it leads. */
    static void elect(String id) throws Exception {
        for (int attempt = 0; attempt < 10; attempt++) {
            // Closing the server alone would not wait for its storage to be unlocked.
            division(id).close();
            server(id).close();
            start(id, true);
            if (holdsWithin(10, () -> division(id).getInfo().isLeader())) return;
        }
        throw new TimeoutException(id + " was not elected");
    }

    /**
     * Makes a follower campaign without a restart. The request, which no leader sent, stands for its election
     * timeout. Returns true if it wins.
     */
    static boolean campaign(String id) throws Exception {
        RaftServer.Division follower = division(id);
        server(id).startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(follower.getInfo().getLeaderId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(ID.toByteString())))
                .setLeaderLastEntry(follower.getRaftLog().getLastEntryTermIndex().toProto())
                .build());
        return holdsWithin(10, () -> follower.getInfo().isLeaderReady());
    }

    static CompletableFuture<RaftClientReply> submit(String id, RaftClientRequest.Type type, String text)
            throws IOException {
        return server(id).submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf(id))
                .setGroupId(ID)
                .setMessage(Message.valueOf(text))
                .setType(type)
                .build());
    }

    /** Writes a command, and waits until the leader has acknowledged it and has committed its whole log. */
    static void write(String id, String command) throws Exception {
        RaftServer.Division leader = division(id);
        await(() -> leader.getInfo().isLeaderReady());
        RaftClientReply reply = submit(id, RaftClientRequest.writeRequestType(), command).get(60, TimeUnit.SECONDS);
        if (!reply.isSuccess()) throw reply.getException();
        // A metadata entry follows each commit.
        await(() -> leader.getInfo().getLastAppliedIndex() > reply.getLogIndex()
                && leader.getInfo().getLastAppliedIndex() == lastIndex(id));
        System.out.println(id + " acknowledges " + command);
    }

    static CompletableFuture<RaftClientReply> setPeers(String id, String... ids) throws IOException {
        return setPeers(id, peers(List.of(ids)));
    }

    static CompletableFuture<RaftClientReply> setPeers(String id, List<RaftPeer> peers) throws IOException {
        return server(id).setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), RaftPeerId.valueOf(id), ID, 0, peers));
    }

    /** Takes a snapshot, and waits until the server has purged its first log segment. */
    static void compact(String id) throws Exception {
        server(id).snapshotManagement(
                SnapshotManagementRequest.newCreate(ClientId.randomId(), RaftPeerId.valueOf(id), ID, 0, 60_000));
        await(() -> division(id).getRaftLog().getStartIndex() > 0);
    }

    /** Keeps a list of the applied commands. */
    private static final class ListMachine extends BaseStateMachine {
        private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
        private volatile List<String> commands = new CopyOnWriteArrayList<>();

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage disk) throws IOException {
            super.initialize(server, group, disk);
            storage.init(disk);
            reinitialize();
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() throws IOException {
            getLifeCycle().startAndTransition(() -> {
                SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
                if (snapshot == null) return;
                commands = new CopyOnWriteArrayList<>(Files.readAllLines(snapshot.getFile().getPath()));
                setLastAppliedTermIndex(snapshot.getTermIndex());
            }, IOException.class);
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            commands.add(transaction.getLogEntry().getStateMachineLogEntry().getLogData().toStringUtf8());
            return super.applyTransaction(transaction);
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.valueOf(commands.toString()));
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex last = getLastAppliedTermIndex();
            Path file = Files.write(storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath(), commands);
            FileInfo info = new FileInfo(file, MD5FileUtil.computeAndSaveMd5ForFile(file.toFile()));
            storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
            return last.getIndex();
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }
    }

    /** Calls the recipient on the sender's thread. */
    public static final class Transport implements RpcType, ServerFactory, RaftServerRpc {
        private static RaftServer recipient(RaftRpcRequestProto header, Object request) throws IOException {
            String to = header.getReplyId().toStringUtf8();
            if (!network.delivers(header.getRequestorId().toStringUtf8(), to, request)) throw new IOException("dropped");
            return server(to);
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            return recipient(request.getServerRequest(), request).requestVote(request);
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            return recipient(request.getServerRequest(), request).appendEntries(request);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return recipient(request.getServerRequest(), request).installSnapshot(request);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return recipient(request.getServerRequest(), request).startLeaderElection(request);
        }

        @Override
        public String name() {
            return Transport.class.getName();
        }

        @Override
        public RpcType getRpcType() {
            return this;
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return this;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return this;
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return null;
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void handleException(RaftPeerId peer, Exception error, boolean reconnect) {}

        @Override
        public void start() {}

        @Override
        public void close() {}
    }
}
