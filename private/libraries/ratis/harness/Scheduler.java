package harness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Runs the library's threads one at a time, in virtual time. A thread runs until it blocks or ends, so
 * neither the operating system nor the machine's load affects a run.
 */
final class Scheduler {
    static final long FOREVER = Long.MAX_VALUE;
    static final Random random = new Random();

    private static final Executor carriers = Executors.newCachedThreadPool();
    private static final Semaphore mainTurn = new Semaphore(0);
    private static final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::dueNanos).thenComparingLong(Event::number));
    private static final List<Task> tasks = new ArrayList<>();
    private static long nowNanos;
    private static long eventCount;
    private static Task running;

    private Scheduler() {}

    private record Event(long dueNanos, long number, Runnable action) {}

    /** A thread of the library, or a job in one of its pools. */
    static final class Task {
        private final Server server;
        private final Semaphore turn = new Semaphore(0);
        private BooleanSupplier canRun = () -> true;
        /** True if the task held its server's monitor when it last blocked. */
        private boolean holdsMonitor;

        boolean isInterrupted;

        private Task(Server server) {
            this.server = server;
        }
    }

    static long nowNanos() {
        return nowNanos;
    }

    /** Returns the server of the running task. */
    static Server server() {
        return running.server;
    }

    /** Schedules an action on the main thread. */
    static void schedule(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + delayNanos, eventCount++, action));
    }

    /** Advances the clock to the next event and runs it. */
    static void runNextEvent() {
        Event event = events.remove();
        nowNanos = event.dueNanos;
        event.action.run();
    }

    /** Creates a task, which starts in the server's current step. */
    static Task spawn(Server server, Runnable body) {
        Task task = new Task(server);
        tasks.add(task);
        carriers.execute(() -> {
            task.turn.acquireUninterruptibly();
            try {
                body.run();
            } catch (RuntimeException | Error error) {
                error.printStackTrace(); // As in a real JVM, the other threads continue.
            }
            tasks.remove(task);
            mainTurn.release();
        });
        return task;
    }

    /** Runs a server's tasks in random order until all of them are blocked. */
    static void runUntilIdle(Server server) {
        while (true) {
            List<Task> ready = tasks.stream()
                    .filter(task -> task.server == server && task.canRun.getAsBoolean())
                    .toList();
            if (ready.isEmpty()) return;
            running = ready.get(random.nextInt(ready.size()));
            running.turn.release();
            mainTurn.acquireUninterruptibly();
        }
    }

    /** Never runs a server's tasks again, as if its process had been killed. */
    static void abandon(Server server) {
        tasks.removeIf(task -> task.server == server);
    }

    /** Returns true if a blocked task holds the server's monitor. */
    static boolean isLocked(Server server) {
        return tasks.stream().anyMatch(task -> task.server == server && task.holdsMonitor);
    }

    /** Blocks the running task until the condition holds, regardless of interrupts. */
    static void awaitUninterruptibly(BooleanSupplier condition) {
        if (condition.getAsBoolean()) return;
        Task task = running;
        task.canRun = condition;
        task.holdsMonitor = task.server.division != null && Thread.holdsLock(task.server.division);
        mainTurn.release();
        task.turn.acquireUninterruptibly();
        task.holdsMonitor = false;
    }

    /** Blocks the running task until the condition holds. Returns false after a timeout. */
    static boolean await(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
        Task task = running;
        boolean[] isOver = {timeoutNanos <= 0};
        if (timeoutNanos > 0 && timeoutNanos != FOREVER)
            schedule(timeoutNanos, () -> {
                if (!isOver[0]) task.server.step(() -> isOver[0] = true);
            });
        awaitUninterruptibly(() -> task.isInterrupted || isOver[0] || condition.getAsBoolean());
        isOver[0] = true;
        if (!task.isInterrupted) return condition.getAsBoolean();
        task.isInterrupted = false;
        throw new InterruptedException();
    }
}
