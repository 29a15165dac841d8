import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import java.util.List;

/** Shows that a ReadOnlySafe read during changePeers misses an acknowledged write. Usage: StaleRead DIRECTORY */
public final class StaleRead {
    public static void main(String[] args) {
        Group.exitWith(() -> run(new Group(args[0])));
    }

    private static boolean run(Group group) throws Exception {
        Group.Member a = group.a, b = group.b, c = group.c;
        group.network = (from, to, request) -> from == a;
        Group.await("A leads {A,B,C}", () -> a.node.isLeader());
        a.slowDownClock();
        Group.await("A acknowledges x=1", () -> a.write("x=1", 0).join());

        group.network = (from, to, request) -> from != a && to != a;
        a.node.changePeers(new Configuration(List.of(a.id)), null);
        Group.await("A is cut off, and starts to change the peers to {A}", () -> a.node.listPeers().size() == 1);
        Group.await("B or C acknowledges x=2", () -> b.write("x=2", 0).join() || c.write("x=2", 0).join());

        Status read = a.read();
        System.out.println("readIndex on A returns " + read + ", and A has applied " + a.applied);
        return read.isOk() && !a.applied.contains("x=2");
    }
}
