package harness;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Runs events one at a time, in virtual time. It replaces the library's clock and thread pools. */
public final class Simulation {
    static final Random random = new Random();

    /** The server that is taking a step. The threads of all other servers are idle. */
    static volatile Server active;

    private static final PriorityQueue<Event> events = new PriorityQueue<>();
    private static final ThreadLocal<Boolean> skipsDelays = ThreadLocal.withInitial(() -> false);
    private static volatile long nowMs = 1_000_000;
    private static long eventCount;

    private Simulation() {}

    /** A timer, a pool task, or a message delivery. */
    static final class Event extends FutureTask<Object> implements ScheduledFuture<Object> {
        private final long dueMs;
        private final long number = eventCount++;
        /** The server whose step this event is, or null if the event is outside the servers. */
        private final Server server;

        private Event(Server server, long delayMs, Runnable task) {
            super(task, null);
            this.server = server;
            this.dueMs = nowMs + Math.max(0, delayMs);
        }

        /** Runs the task on the waiting thread, because no other thread would run it. */
        @Override
        public Object get() throws InterruptedException, ExecutionException {
            run();
            return super.get();
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            return super.cancel(false);
        }

        @Override
        protected void setException(Throwable error) {
            throw error instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(error);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueMs - nowMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public int compareTo(Delayed delayed) {
            Event other = (Event) delayed;
            return dueMs == other.dueMs ? Long.compare(number, other.number) : Long.compare(dueMs, other.dueMs);
        }
    }

    /** Schedules a step of the server, or an outside event if the server is null. */
    static synchronized Event schedule(Server server, long delayMs, Runnable task) {
        Event event = new Event(server, delayMs, task);
        if (skipsDelays.get()) event.run();
        else events.add(event);
        return event;
    }

    /** Runs a task, and every event that it schedules, at once. A download waits for its retries within a step. */
    static void runWithoutDelays(Runnable task) {
        boolean wasSkipping = skipsDelays.get();
        skipsDelays.set(true);
        try {
            task.run();
        } finally {
            skipsDelays.set(wasSkipping);
        }
    }

    /** Advances the clock to the next event and runs it. */
    static void runNextEvent() {
        Event event;
        synchronized (Simulation.class) {
            event = events.remove();
        }
        nowMs = event.dueMs;
        if (event.server == null) event.run();
        else if (!event.isDone()) event.server.step(null, event);
    }

    /** Replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        return nowMs;
    }

    /** Replaces {@link System#nanoTime}. */
    public static long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    /** Replaces {@link ExecutorService#submit(Runnable)}. The known exception in Library.ts ends only its task. */
    public static Future<?> submit(ExecutorService pool, Runnable task) {
        Event event = schedule(active, 1, () -> {
            try {
                task.run();
            } catch (IllegalArgumentException error) {
                if (!String.valueOf(error.getMessage()).contains("already has a snapshot reader")) throw error;
            }
        });
        active.poolTasks.add(event);
        return event;
    }

    /** Redirects the library's clock and pools, which have no hooks. Call this before the library loads. */
    static void install() throws IOException, IllegalAccessException {
        redirectCalls("Utils", Endpoint.class);
        redirectCalls("ThreadPoolsFactory", Endpoint.class);
        redirectCalls("RpcUtils", InvokeCallback.class);
    }

    /** Loads a class from the package of {@code neighbor}, and makes it call the three replacements above. */
    private static void redirectCalls(String name, Class<?> neighbor) throws IOException, IllegalAccessException {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM6, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String method, String type, String generic, String[] errors) {
                return new Redirection(super.visitMethod(access, method, type, generic, errors));
            }
        };
        try (InputStream bytes = neighbor.getResourceAsStream(name + ".class")) {
            new ClassReader(bytes).accept(visitor, 0);
        }
        MethodHandles.privateLookupIn(neighbor, MethodHandles.lookup()).defineClass(writer.toByteArray());
    }

    private static final class Redirection extends MethodVisitor {
        Redirection(MethodVisitor next) {
            super(Opcodes.ASM6, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            String replacement = switch (name) {
                case "nanoTime", "currentTimeMillis" -> type;
                case "submit" -> "(Ljava/util/concurrent/ExecutorService;" + type.substring(1);
                default -> null;
            };
            if (replacement == null) super.visitMethodInsn(opcode, owner, name, type, isInterface);
            else super.visitMethodInsn(Opcodes.INVOKESTATIC, "harness/Simulation", name, replacement, false);
        }
    }
}
