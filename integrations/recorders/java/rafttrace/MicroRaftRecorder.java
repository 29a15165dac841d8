package rafttrace;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.handler.AbstractMessageHandler;
import io.microraft.lifecycle.RaftNodeLifecycleAware;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Records a MicroRaft 0.9 server for {@code raft-conformance check}. See docs/check/libraries.md.
 *
 * <p>A MicroRaft server does all of its work in tasks on its executor. This class wraps the
 * executor and records each task as one step. It holds back the task's outgoing messages until the
 * step has been written to the trace.
 */
public final class MicroRaftRecorder implements RaftNodeExecutor, RaftNodeLifecycleAware {
    private final RaftNodeExecutor executor;
    private final Transport transport;
    private final List<Map.Entry<RaftEndpoint, RaftMessage>> outbox = new ArrayList<>();
    private MicroRaftSteps steps;
    private boolean terminating;
    private boolean stopped;

    private MicroRaftRecorder(RaftNodeExecutor executor, Transport transport) {
        this.executor = executor;
        this.transport = transport;
    }

    /**
     * Builds a node and starts recording it. Call this method instead of {@code
     * builder.setExecutor(executor).setTransport(transport).build()}. If the RAFT_TRACE environment
     * variable is not set, the method does exactly that and records nothing.
     *
     * @param servers every server in the run, including those that join later
     * @param formatOperation converts an operation to a string that is identical on every server;
     *   must return null for the no-op that a new leader appends
     * @return the node, which has not been started yet
     */
    public static RaftNode build(RaftNode.RaftNodeBuilder builder, RaftNodeExecutor executor, Transport transport,
            Collection<? extends RaftEndpoint> servers, Function<Object, String> formatOperation) {
        if (System.getenv().getOrDefault("RAFT_TRACE", "").isEmpty())
            return builder.setExecutor(executor).setTransport(transport).build();
        MicroRaftRecorder recorder = new MicroRaftRecorder(executor, transport);
        RaftNode node = builder.setExecutor(recorder).setTransport(recorder.new Outbox()).build();
        recorder.steps = new MicroRaftSteps((RaftNodeImpl) node, servers, formatOperation);
        return node;
    }

    /**
     * Ends the trace and lets the node continue unrecorded. The recorder is the node's executor. Call
     * this method between two tasks, and stop all servers of a run at the same time.
     */
    public void stop() {
        stopped = true;
        steps.close();
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> step(task));
    }

    @Override
    public void submit(Runnable task) {
        executor.submit(() -> step(task));
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        executor.schedule(() -> step(task), delay, unit);
    }

    @Override
    public void onRaftNodeStart() {
        delegates().forEach(RaftNodeLifecycleAware::onRaftNodeStart);
    }

    /** Defers termination to the end of the current task, whose messages must still be sent. */
    @Override
    public void onRaftNodeTerminate() {
        terminating = true;
    }

    private Stream<RaftNodeLifecycleAware> delegates() {
        return Stream.of(executor, transport).filter(RaftNodeLifecycleAware.class::isInstance)
                .map(RaftNodeLifecycleAware.class::cast);
    }

    private void step(Runnable task) {
        task.run();
        var sent = List.copyOf(outbox);
        outbox.clear();
        RaftMessage received = messageOf(task);
        // A shutdown counts as a crash, which is recorded as a Restart when the server next starts.
        if (!stopped && (!terminating || received != null || !sent.isEmpty())) steps.recordTask(received, sent);
        sent.forEach(entry -> send(entry.getKey(), entry.getValue()));
        if (!terminating) return;
        terminating = false;
        steps.close();
        delegates().forEach(RaftNodeLifecycleAware::onRaftNodeTerminate);
    }

    /** Sends a message. Like MicroRaft itself, treats a transport error as a lost message. */
    private void send(RaftEndpoint target, RaftMessage message) {
        try {
            transport.send(target, message);
        } catch (RuntimeException error) {
            System.getLogger("rafttrace").log(System.Logger.Level.WARNING, "failed to send a message to " + target.getId(), error);
        }
    }

    private static RaftMessage messageOf(Runnable task) {
        if (!(task instanceof AbstractMessageHandler)) return null;
        try {
            Field message = AbstractMessageHandler.class.getDeclaredField("message");
            message.setAccessible(true);
            return (RaftMessage) message.get(task);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("cannot read the message of a handler task; this recorder requires MicroRaft 0.9", error);
        }
    }

    private final class Outbox implements Transport {
        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            if (stopped) transport.send(target, message);
            else outbox.add(Map.entry(target, message));
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return transport.isReachable(endpoint);
        }
    }
}
