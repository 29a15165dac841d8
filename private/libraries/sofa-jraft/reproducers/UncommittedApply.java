import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.util.List;

/**
 * Shows that a restart during changePeers makes a follower apply a write that the group then discards.
 * Usage: UncommittedApply DIRECTORY
 */
public final class UncommittedApply {
    /** The default of RaftOptions.maxBodySize. An entry of this size ends its AppendEntries request. */
    private static final int LARGE = 512 * 1024;

    public static void main(String[] args) {
        Group.exitWith(() -> run(new Group(args[0])));
    }

    private static boolean run(Group group) throws Exception {
        Group.Member a = group.a, b = group.b, c = group.c;
        group.network = (from, to, request) -> from == a;
        Group.await("A leads {A,B,C}", () -> a.node.isLeader());
        a.slowDownClock();
        Group.await("A acknowledges x=1", () -> a.write("x=1", 0).join());
        Group.await("B and C apply x=1", () -> !b.applied.isEmpty() && !c.applied.isEmpty());
        long shared = a.node.getLastLogIndex();

        group.network = (from, to, request) -> false;
        a.write("x=2", LARGE);
        Group.await("A is cut off, and appends x=2", () -> a.node.getLastLogIndex() > shared);
        a.node.changePeers(new Configuration(List.of(a.id)), null);
        Group.await("A starts to change the peers to {A}", () -> a.node.listPeers().size() == 1);
        a.restart();

        group.network = (from, to, request) -> from == c && to == b && request instanceof RequestVoteRequest;
        Group.await("A restarts, and B elects C, which replicates nothing", () -> c.node.isLeader());
        group.network = (from, to, request) -> false;
        Group.await("C steps down", () -> !c.node.isLeader());

        group.network = (from, to, request) -> from == a
                && to == b
                && !(request instanceof AppendEntriesRequest append
                        && append.getEntriesCount() > 0
                        && append.getPrevLogIndex() + append.getEntriesCount() > shared + 1);
        Group.await("B elects A, which replicates only x=2", () -> b.node.getLastLogIndex() > shared);
        // B's state machine runs on its own thread.
        for (int waitedMs = 0; waitedMs < 3000 && !b.applied.contains("x=2"); waitedMs += 20) Thread.sleep(20);

        group.network = (from, to, request) -> from == c && to == b;
        Group.await("A is cut off, and B elects C", () -> c.node.isLeader());
        c.slowDownClock();
        group.network = (from, to, request) -> from == c;
        Group.await("C acknowledges x=3", () -> c.write("x=3", 0).join());
        System.out.println("B has applied " + b.applied + ", and C has applied " + c.applied);
        return b.applied.contains("x=2") && !c.applied.contains("x=2");
    }
}
