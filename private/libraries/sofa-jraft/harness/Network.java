package harness;

import static harness.Simulation.random;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.storage.FileService;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;

/** Delivers requests and responses, with delays, losses, and partitions. */
final class Network {
    private static final double LOSS_RATE = 0.01;
    private static final double CHUNK_LOSS_RATE = 0.2;
    private static final double LONG_DELAY_RATE = 0.03;

    /** The latest incarnation of each server. */
    final Map<String, Server> servers = new TreeMap<>();

    private final Set<List<String>> cutLinks = new HashSet<>();
    /** For each link, the arrival time of its latest pipelined message. */
    private final Map<List<String>, Long> lastArrivalMs = new HashMap<>();

    /** A request from one incarnation of a server. It ends with a response or a timeout. */
    record Call(Server caller, String callee, Message request, InvokeCallback done, Future<?> timeout) {}

    /** A call's request, or its response if {@code response} is not null. */
    record Packet(Call call, Message response, long readRound) {
        String source() {
            return response == null ? call.caller.id : call.callee;
        }

        String dest() {
            return response == null ? call.callee : call.caller.id;
        }
    }

    void cut(String source, String dest) {
        cutLinks.add(List.of(source, dest));
    }

    void heal() {
        cutLinks.clear();
    }

    /** Starts a call. The request leaves the caller at the end of its step. */
    void call(Server caller, String callee, Message request, InvokeCallback done, long timeoutMs) {
        if (request instanceof GetFileRequest download) {
            Message chunk = readFile(caller.id, callee, download);
            Simulation.runWithoutDelays(() -> done.complete(chunk, chunk == null ? new InvokeTimeoutException() : null));
            return;
        }
        Future<?> timeout =
                Simulation.schedule(caller, timeoutMs, () -> done.complete(null, new InvokeTimeoutException()));
        caller.outbox.add(new Packet(new Call(caller, callee, copy(request), done, timeout), null, 0));
    }

    /** Returns a chunk of a snapshot, or null if the call fails. */
    private Message readFile(String caller, String callee, GetFileRequest request) {
        boolean arrives = servers.get(callee).isUp()
                && !cutLinks.contains(List.of(caller, callee))
                && random.nextDouble() >= CHUNK_LOSS_RATE;
        return arrives && FileService.getInstance().handleGetFile(request, null) instanceof GetFileResponse chunk
                ? chunk
                : null;
    }

    /** Copies a request, whose buffer the library recycles. */
    private static Message copy(Message request) {
        try {
            return request.getParserForType().parseFrom(request.toByteArray());
        } catch (InvalidProtocolBufferException error) {
            throw new IllegalStateException(error);
        }
    }

    /** Schedules a packet's delivery. Pipelined messages stay in order, as in the library's own transport. */
    void send(Packet packet) {
        List<String> link = List.of(packet.source(), packet.dest());
        if (random.nextDouble() < LOSS_RATE) return;
        long delayMs = 1 + random.nextInt(random.nextDouble() < LONG_DELAY_RATE ? 1500 : 40);
        Message request = packet.call.request;
        if (request instanceof InstallSnapshotRequest
                || request instanceof AppendEntriesRequest append && (append.hasData() || append.getEntriesCount() > 0)) {
            long nowMs = Simulation.currentTimeMillis();
            delayMs = lastArrivalMs.merge(link, nowMs + delayMs, Math::max) - nowMs;
        }
        Simulation.schedule(null, delayMs, () -> {
            if (!cutLinks.contains(link)) deliver(packet);
        });
    }

    private void deliver(Packet packet) {
        Call call = packet.call;
        if (packet.response == null) servers.get(call.callee).handle(packet);
        else if (call.timeout.cancel(false)) call.caller.step(packet, () -> call.done.complete(packet.response, null));
    }
}
