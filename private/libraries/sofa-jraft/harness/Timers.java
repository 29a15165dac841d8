package harness;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Runs the library's timers in virtual time. */
@SPI(priority = 1)
public final class Timers extends DefaultRaftTimerFactory {
    @Override
    public Timer createTimer(String name) {
        return new VirtualTimer();
    }

    @Override
    public Scheduler createScheduler(int threads, String name) {
        return new VirtualTimer();
    }

    private static final class VirtualTimer implements Timer, Scheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return Simulation.schedule(Simulation.active, unit.toMillis(delay), task);
        }

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            Runnable fire = () -> {
                try {
                    task.run(null);
                } catch (Exception error) {
                    throw new IllegalStateException(error);
                }
            };
            return new VirtualTimeout(this, task, schedule(fire, delay, unit));
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
            throw new UnsupportedOperationException("jraft-core schedules no periodic task");
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long period, TimeUnit unit) {
            return scheduleAtFixedRate(task, first, period, unit);
        }

        @Override
        public Set<Timeout> stop() {
            return Set.of();
        }

        @Override
        public void shutdown() {}
    }

    private record VirtualTimeout(Timer timer, TimerTask task, Future<?> event) implements Timeout {
        @Override
        public boolean isExpired() {
            return event.isDone() && !event.isCancelled();
        }

        @Override
        public boolean isCancelled() {
            return event.isCancelled();
        }

        @Override
        public boolean cancel() {
            return event.cancel(false);
        }
    }
}
