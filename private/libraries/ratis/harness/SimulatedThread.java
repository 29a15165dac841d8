package harness;

/** Replaces {@link Thread} as the superclass of the library's {@code Daemon}. */
public class SimulatedThread extends Thread {
    private Scheduler.Task task;

    public SimulatedThread(ThreadGroup group, Runnable body) {
        super(group, body);
    }

    @Override
    public void start() {
        task = Scheduler.spawn(Scheduler.server(), this);
    }

    @Override
    public void interrupt() {
        if (task != null) task.isInterrupted = true;
    }
}
