import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shows that a ReadOnlyLeaseBased read misses an acknowledged write after a follower restarts. All
 * nodes share one clock and one election timeout. Usage: StaleLease DIRECTORY
 */
public final class StaleLease {
    private static final int ELECTION_TIMEOUT_MS = 6000;

    public static void main(String[] args) {
        Group.exitWith(() -> run(new Group(args[0], options -> {
            options.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
            options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
        })));
    }

    private static boolean run(Group group) throws Exception {
        Group.Member a = group.a, b = group.b, c = group.c;
        group.network = (from, to, request) -> from == a;
        Group.await("A leads {A,B,C}", () -> a.node.isLeader());
        Group.await("A acknowledges x=1", () -> a.write("x=1", 0).join());
        Group.await("C applies x=1", () -> !c.applied.isEmpty());

        AtomicBoolean hasAsked = new AtomicBoolean();
        group.network = (from, to, request) -> {
            if (from == c) hasAsked.set(true);
            return to == b;
        };
        Group.await("C is cut off from A, and asks B for a pre-vote in vain", hasAsked::get);

        // C asks again after another election timeout. The lease that B has just extended lasts longer.
        Thread.sleep(ELECTION_TIMEOUT_MS * 2 / 3);
        group.network = (from, to, request) -> from == c && to == b;
        b.restart();
        Group.await("A is cut off, B restarts, and C acknowledges x=2", () -> c.write("x=2", 0).join());

        Status read = a.read();
        System.out.println("readIndex on A returns " + read + ", and A has applied " + a.applied);
        return read.isOk() && !a.applied.contains("x=2");
    }
}
