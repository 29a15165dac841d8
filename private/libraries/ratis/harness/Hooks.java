package harness;

/** Runs at the points in the library where {@link Rewriter} inserts a call. */
public final class Hooks {
    private Hooks() {}

    /** Waits for a server's monitor, which is the only lock that the library holds while it blocks. */
    public static void beforeLock(Object monitor) {
        Server server = Scheduler.server();
        if (monitor == server.division) Scheduler.awaitUninterruptibly(() -> !Scheduler.isLocked(server));
    }

    public static void beforeLeaderAppend() {
        Server server = Scheduler.server();
        server.observer.endLine();
        server.trace.beforeAppend(server.division);
    }

    public static void beforeElection(Object phase) {
        Scheduler.server().observer.onElection(phase.toString().equals("PRE_VOTE"));
    }

    /** Ends the process of a server that closes itself, as one does after its removal from the group. */
    public static void beforeClose() {
        Scheduler.server().observer.endStep();
        Scheduler.server().crash();
        Scheduler.awaitUninterruptibly(() -> false);
    }
}
