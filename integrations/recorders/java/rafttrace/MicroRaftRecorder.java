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
 * Records a server of MicroRaft 0.7 for {@code raft-conformance check}: docs/RecorderMicroRaft.md.
 *
 * <p>All that a server does is a task of its executor. So a task is a step, and what it sends waits until the step is
 * written.
 */
public final class MicroRaftRecorder implements RaftNodeExecutor, RaftNodeLifecycleAware {
    private final RaftNodeExecutor executor;
    private final Transport transport;
    private final List<Map.Entry<RaftEndpoint, RaftMessage>> waiting = new ArrayList<>();
    private MicroRaftSteps steps;
    private boolean terminates;

    private MicroRaftRecorder(RaftNodeExecutor executor, Transport transport) {
        this.executor = executor;
        this.transport = transport;
    }

    /**
     * Stands for {@code builder.setExecutor(executor).setTransport(transport).build()}, and without RAFT_TRACE is that.
     *
     * @param servers all, also those that join later
     * @param text an operation as text that is the same on every server; null for the one that begins a term
     */
    public static RaftNode build(RaftNode.RaftNodeBuilder builder, RaftNodeExecutor executor, Transport transport,
            Collection<? extends RaftEndpoint> servers, Function<Object, String> text) {
        if (System.getenv().getOrDefault("RAFT_TRACE", "").isEmpty())
            return builder.setExecutor(executor).setTransport(transport).build();
        MicroRaftRecorder recorder = new MicroRaftRecorder(executor, transport);
        RaftNode node = builder.setExecutor(recorder).setTransport(recorder.new Outbox()).build();
        recorder.steps = new MicroRaftSteps(((RaftNodeImpl) node).state(), servers, text);
        return node;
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
        parts().forEach(RaftNodeLifecycleAware::onRaftNodeStart);
    }

    /** The transport has yet to send what waits. */
    @Override
    public void onRaftNodeTerminate() {
        terminates = true;
    }

    private Stream<RaftNodeLifecycleAware> parts() {
        return Stream.of(executor, transport).filter(RaftNodeLifecycleAware.class::isInstance)
                .map(RaftNodeLifecycleAware.class::cast);
    }

    private void step(Runnable task) {
        task.run();
        var sent = List.copyOf(waiting);
        waiting.clear();
        RaftMessage received = messageOf(task);
        // To be shut down is a crash, of which the next start tells.
        if (!terminates || received != null || !sent.isEmpty()) steps.tell(received, sent);
        sent.forEach(one -> send(one.getKey(), one.getValue()));
        if (!terminates) return;
        terminates = false;
        steps.close();
        parts().forEach(RaftNodeLifecycleAware::onRaftNodeTerminate);
    }

    /** As in the library, a transport that fails loses one message and no more. */
    private void send(RaftEndpoint target, RaftMessage message) {
        try {
            transport.send(target, message);
        } catch (RuntimeException error) {
            System.getLogger("rafttrace").log(System.Logger.Level.WARNING, "not sent to " + target.getId(), error);
        }
    }

    private static RaftMessage messageOf(Runnable task) {
        if (!(task instanceof AbstractMessageHandler)) return null;
        try {
            Field message = AbstractMessageHandler.class.getDeclaredField("message");
            message.setAccessible(true);
            return (RaftMessage) message.get(task);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("the recorder expects MicroRaft 0.7", error);
        }
    }

    private final class Outbox implements Transport {
        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            waiting.add(Map.entry(target, message));
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return transport.isReachable(endpoint);
        }
    }
}
