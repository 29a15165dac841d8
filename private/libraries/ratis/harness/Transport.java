package harness;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.util.function.CheckedFunction;

/** Carries one server's calls over the simulated network. The library creates it from its class name. */
public final class Transport implements RpcType, ServerFactory, RaftServerRpc, RaftServerAsynchronousProtocol {
    private static final long TIMEOUT_NANOS = MILLISECONDS.toNanos(200);

    private final Server self = Scheduler.server();

    /** Sends a request, and returns a future of the first response. A failed handler does not respond. */
    private <R> CompletableFuture<R> send(
            RaftRpcRequestProto header, Object request, CheckedFunction<RaftServer, R, IOException> handler) {
        String dest = header.getReplyId().toStringUtf8();
        Map<String, Object> message = self.trace.request(self.id, dest, request);
        if (message != null) self.observer.onRequestSent(message);
        CompletableFuture<R> result = new CompletableFuture<>();
        self.network.send(self.id, dest, peer -> peer.run(() -> {
            peer.observer.onReceived(message);
            R response = handler.apply(peer.raft);
            Map<String, Object> reply = peer.observer.onHandled(Trace.response(message, response));
            self.network.send(dest, self.id, ignored -> self.step(() -> {
                if (result.complete(response)) self.observer.onReceived(reply);
            }));
        }));
        return result;
    }

    private static <R> R await(CompletableFuture<R> result, BooleanSupplier failsEarly) throws IOException {
        try {
            Scheduler.await(() -> result.isDone() || failsEarly.getAsBoolean(), TIMEOUT_NANOS);
            if (!result.isDone()) throw new IOException("no response");
            return result.join();
        } catch (InterruptedException interruption) {
            throw new InterruptedIOException();
        } finally {
            result.cancel(false);
        }
    }

    /**
     * Fails the call once the caller is no longer a candidate. The handler that ends a campaign waits
     * for the election thread, and would otherwise outlast its step.
     */
    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return await(
                send(request.getServerRequest(), request, peer -> peer.requestVote(request)),
                () -> !self.division.getInfo().isCandidate());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return await(appendEntriesAsync(request), () -> false);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return await(send(request.getServerRequest(), request, peer -> peer.installSnapshot(request)), () -> false);
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) throws IOException {
        return await(send(request.getServerRequest(), request, peer -> peer.startLeaderElection(request)), () -> false);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
        return send(request.getServerRequest(), request, peer -> peer.appendEntries(request));
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
        // The library's continuation blocks, so it must run in a task.
        return send(request.getServerRequest(), request, peer -> Replacements.join(peer.readIndexAsync(request)))
                .thenApplyAsync(response -> response, job -> Scheduler.spawn(self, job));
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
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
