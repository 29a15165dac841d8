import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Three nodes A, B, and C with the default Bolt transport and RocksDB storage, on a network that can drop requests. */
final class Group {
    final Member a = new Member("A");
    final Member b = new Member("B");
    final Member c = new Member("C");
    /** Decides which requests arrive. */
    volatile Filter network = (from, to, request) -> false;

    private final List<Member> members = List.of(a, b, c);
    private final Path directory;
    private final Consumer<NodeOptions> settings;

    interface Filter {
        boolean delivers(Member from, Member to, Message request);
    }

    Group(String directory) throws IOException {
        this(directory, options -> {});
    }

    Group(String directory, Consumer<NodeOptions> settings) throws IOException {
        this.settings = settings;
        this.directory = Files.createTempDirectory(Path.of(directory), "group");
        for (Member member : members) {
            NodeManager.getInstance().addAddress(member.id.getEndpoint());
            RaftRpcServerFactory.createAndStartRaftRpcServer(member.id.getEndpoint());
            member.start();
        }
    }

    /** Runs a scenario. Exits with 1 if it returns true, with 0 if it returns false, and with 2 if it throws. */
    static void exitWith(Callable<Boolean> scenario) {
        int status = 2;
        try {
            status = scenario.call() ? 1 : 0;
            System.out.println(status == 1 ? "REPRODUCED" : "not reproduced");
        } catch (Throwable error) {
            error.printStackTrace();
        }
        Runtime.getRuntime().halt(status);
    }

    static void await(String event, BooleanSupplier condition) throws InterruptedException {
        for (int waitedMs = 0; !condition.getAsBoolean(); waitedMs += 20) {
            if (waitedMs > 120_000) throw new IllegalStateException("timed out until " + event);
            Thread.sleep(20);
        }
        System.out.println(event);
    }

    final class Member {
        final String name;
        final PeerId id;
        /** The commands that the state machine has applied since the node started. */
        final List<String> applied = new CopyOnWriteArrayList<>();

        /** Returns true if it takes over the response to entries or a snapshot, which the node then never sees. */
        volatile BiPredicate<Message, RpcRequestClosure> intercepts = (request, done) -> false;

        volatile NodeImpl node;

        private Member(String name) throws IOException {
            this.name = name;
            try (ServerSocket free = new ServerSocket(0)) {
                id = new PeerId("127.0.0.1", free.getLocalPort());
            }
        }

        void restart() throws IOException, InterruptedException {
            node.shutdown();
            node.join();
            start();
        }

        /** Submits a command. The result is true once the command is applied, and false if it fails. */
        CompletableFuture<Boolean> write(String command, int padding) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            ByteBuffer data = ByteBuffer.wrap((command + " ".repeat(padding)).getBytes(UTF_8));
            node.apply(new Task(data, status -> result.complete(status.isOk())));
            return result;
        }

        /** Starts a ReadIndex read with the configured option, and returns its status. */
        Status read() {
            CompletableFuture<Status> result = new CompletableFuture<>();
            node.readIndex(new byte[0], new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] context) {
                    result.complete(status);
                }
            });
            return result.join();
        }

        /** Keeps a leader from stepping down when it loses its quorum, as if its clock were slow. */
        void slowDownClock() {
            node.getOptions().setElectionTimeoutMs(600_000);
        }

        private void start() throws IOException {
            Path home = Files.createDirectories(directory.resolve(name));
            NodeOptions options = new NodeOptions();
            options.setInitialConf(new Configuration(List.of(a.id, b.id, c.id)));
            options.setLogUri(home.resolve("log").toString());
            options.setRaftMetaUri(home.resolve("meta").toString());
            options.setSnapshotUri(home.resolve("snapshot").toString());
            settings.accept(options);
            options.setFsm(new StateMachineAdapter() {
                @Override
                public void onApply(Iterator entries) {
                    for (; entries.hasNext(); entries.next()) {
                        applied.add(UTF_8.decode(entries.getData().slice()).toString().strip());
                        if (entries.done() != null) entries.done().run(Status.OK());
                    }
                }

                /** Saves nothing, because no program loads a snapshot. */
                @Override
                public void onSnapshotSave(SnapshotWriter writer, Closure done) {
                    done.run(Status.OK());
                }
            });
            applied.clear();
            node = new FilteredNode(this);
            if (!node.init(options)) throw new IllegalStateException(name + " cannot start");
        }
    }

    /** A node that never sees the requests that the network drops. Their senders get a connection error. */
    private final class FilteredNode extends NodeImpl {
        private final Member member;

        FilteredNode(Member member) {
            super("group", member.id);
            this.member = member;
        }

        @Override
        public Message handlePreVoteRequest(RequestVoteRequest request) {
            return arrives(request.getServerId(), request) ? super.handlePreVoteRequest(request) : dropped();
        }

        @Override
        public Message handleRequestVoteRequest(RequestVoteRequest request) {
            return arrives(request.getServerId(), request) ? super.handleRequestVoteRequest(request) : dropped();
        }

        @Override
        public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
            if (member.intercepts.test(request, done)) return null;
            return arrives(request.getServerId(), request) ? super.handleAppendEntriesRequest(request, done) : dropped();
        }

        @Override
        public Message handleInstallSnapshot(InstallSnapshotRequest request, RpcRequestClosure done) {
            if (member.intercepts.test(request, done)) return null;
            return arrives(request.getServerId(), request) ? super.handleInstallSnapshot(request, done) : dropped();
        }

        @Override
        public Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
            return arrives(request.getServerId(), request) ? super.handleTimeoutNowRequest(request, done) : dropped();
        }

        private boolean arrives(String sender, Message request) {
            PeerId id = PeerId.parsePeer(sender);
            return members.stream().anyMatch(from -> from.id.equals(id) && network.delivers(from, member, request));
        }

        private Message dropped() {
            return RpcFactoryHelper.responseFactory().newResponse(null, RaftError.EHOSTDOWN, "dropped");
        }
    }
}
