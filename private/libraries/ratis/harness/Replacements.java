package harness;

import static harness.Scheduler.FOREVER;

import java.io.FileDescriptor;
import java.nio.channels.FileChannel;
import java.util.Date;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.management.ObjectName;

/**
 * Replaces the library's calls that block, start a thread, or depend on time or chance. {@link Rewriter}
 * redirects a call to the method here that has its name and its parameters, starting with any receiver.
 */
public final class Replacements {
    private Replacements() {}

    public static long nanoTime() {
        return Scheduler.nowNanos();
    }

    public static int nextInt(ThreadLocalRandom random, int bound) {
        return Scheduler.random.nextInt(bound);
    }

    public static void sleep(TimeUnit unit, long duration) throws InterruptedException {
        Scheduler.await(() -> false, unit.toNanos(duration));
    }

    public static void schedule(Timer timer, TimerTask task, long delayMs) {
        Server server = Scheduler.server();
        Scheduler.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> server.run(task::run));
    }

    public static <T> T poll(BlockingQueue<T> queue, long timeout, TimeUnit unit) throws InterruptedException {
        Scheduler.await(() -> !queue.isEmpty(), unit.toNanos(timeout));
        return queue.poll();
    }

    public static <T> Future<T> poll(CompletionService<T> service, long timeout, TimeUnit unit)
            throws InterruptedException {
        AtomicReference<Future<T>> first = new AtomicReference<>();
        Scheduler.await(() -> first.updateAndGet(f -> f != null ? f : service.poll()) != null, unit.toNanos(timeout));
        return first.get();
    }

    public static <T> T join(CompletableFuture<T> future) {
        Scheduler.awaitUninterruptibly(future::isDone);
        return future.join();
    }

    public static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        Scheduler.await(future::isDone, FOREVER);
        return future.get();
    }

    public static <T> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!Scheduler.await(future::isDone, unit.toNanos(timeout))) throw new TimeoutException();
        return future.get();
    }

    public static <T, U> CompletableFuture<U> thenComposeAsync(
            CompletableFuture<T> future, Function<T, CompletableFuture<U>> next) {
        return future.thenComposeAsync(next, new Pool());
    }

    public static <T> CompletableFuture<T> whenCompleteAsync(CompletableFuture<T> future, BiConsumer<T, Throwable> next) {
        return future.whenCompleteAsync(next, new Pool());
    }

    public static ExecutorService newThreadPoolWithMax(boolean isCached, int size, String name) {
        return new Pool();
    }

    /** The library submits only one job to each of these executors. */
    public static ExecutorService newSingleThreadExecutor(String name) {
        return new Pool();
    }

    public static ExecutorService newFixedThreadPool(int size, ThreadFactory factory) {
        return new Pool();
    }

    public static Condition newCondition(Lock lock) {
        return new SimulatedCondition(lock);
    }

    /** Skips an fsync, because a simulated crash loses nothing that was written to a file. */
    public static void force(FileChannel channel, boolean withMetadata) {}

    public static void sync(FileDescriptor file) {}

    /** Skips JMX, which is slow to start. */
    public static ObjectName tryRegister(String name, Object bean) {
        return null;
    }

    /** Runs each job as a task of its own. */
    private static final class Pool extends AbstractExecutorService {
        private final Server server = Scheduler.server();

        @Override
        public void execute(Runnable job) {
            Scheduler.spawn(server, job);
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class SimulatedCondition implements Condition {
        private final Lock lock;
        private long signalCount;

        SimulatedCondition(Lock lock) {
            this.lock = lock;
        }

        @Override
        public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
            long seen = signalCount;
            lock.unlock();
            try {
                return Scheduler.await(() -> signalCount > seen, unit.toNanos(timeout));
            } finally {
                lock.lock();
            }
        }

        @Override
        public void await() throws InterruptedException {
            await(FOREVER, TimeUnit.NANOSECONDS);
        }

        @Override
        public long awaitNanos(long timeout) throws InterruptedException {
            long deadline = nanoTime() + timeout;
            await(timeout, TimeUnit.NANOSECONDS);
            return deadline - nanoTime();
        }

        @Override
        public void signal() {
            signalAll();
        }

        @Override
        public void signalAll() {
            signalCount++;
        }

        @Override
        public void awaitUninterruptibly() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean awaitUntil(Date deadline) {
            throw new UnsupportedOperationException();
        }
    }
}
