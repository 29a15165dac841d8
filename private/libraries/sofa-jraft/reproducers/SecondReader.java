import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordingStream;

/** Shows that a replicator throws if a heartbeat fails while it sends a snapshot. Usage: SecondReader DIRECTORY */
public final class SecondReader {
    /** The time between heartbeats, which is also the time for which a failed request blocks a replicator. */
    private static final int HEARTBEAT_MS = 1000;

    public static void main(String[] args) {
        Group.exitWith(() -> run(new Group(args[0], options -> {
            options.setElectionTimeoutMs(3 * HEARTBEAT_MS);
            options.setRpcDefaultTimeout(60_000);
            options.getRaftOptions().setElectionHeartbeatFactor(3);
        })));
    }

    private static boolean run(Group group) throws Exception {
        CompletableFuture<String> thrown = watchExceptions("already has a snapshot reader");
        Group.Member a = group.a, b = group.b, c = group.c;
        group.network = (from, to, request) -> from == a;
        Group.await("A leads {A,B,C}", () -> a.node.isLeader());
        Group.await("A acknowledges x=1", () -> a.write("x=1", 0).join());
        Group.await("C applies x=1", () -> !c.applied.isEmpty());

        // Heartbeats to C fail, and its other requests stay in flight.
        Semaphore heartbeats = new Semaphore(0);
        List<RpcRequestClosure> inFlight = new CopyOnWriteArrayList<>();
        group.network = (from, to, request) -> from == a && to == b;
        c.intercepts = (request, done) -> {
            if (!(request instanceof AppendEntriesRequest append) || append.hasData()) return inFlight.add(done);
            heartbeats.release();
            return false;
        };
        // The second snapshot compacts the entries of the first one.
        for (String command : List.of("x=2", "x=3")) {
            Group.await("A acknowledges " + command, () -> a.write(command, 0).join());
            Group.await("A takes a snapshot", () -> takeSnapshot(a));
        }

        heartbeats.drainPermits();
        heartbeats.acquire();
        Thread.sleep(HEARTBEAT_MS / 3);
        inFlight.get(0).run(new Status(RaftError.EHOSTDOWN, "dropped"));
        Thread.sleep(HEARTBEAT_MS / 4);
        int count = inFlight.size();
        a.write("x=4", 0);
        Group.await("A blocks its replicator for C, but a write makes it send a snapshot", () -> inFlight.size() > count);

        String message = thrown.completeOnTimeout("", 6, TimeUnit.SECONDS).join();
        System.out.println("A heartbeat fails, and the block ends. " + message);
        return !message.isEmpty();
    }

    private static boolean takeSnapshot(Group.Member member) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        member.node.snapshot(status -> result.complete(status.isOk()));
        return result.join();
    }

    /** Returns the first exception message that contains the text. The library's thread pool would only log it. */
    private static CompletableFuture<String> watchExceptions(String text) {
        CompletableFuture<String> thrown = new CompletableFuture<>();
        RecordingStream events = new RecordingStream();
        events.enable("jdk.JavaExceptionThrow");
        // Java 25 records no exceptions unless it also records errors.
        events.enable("jdk.JavaErrorThrow");
        events.onEvent(event -> {
            String message = event.getString("message");
            if (message != null && message.contains(text)) thrown.complete(message);
        });
        events.startAsync();
        return thrown;
    }
}
