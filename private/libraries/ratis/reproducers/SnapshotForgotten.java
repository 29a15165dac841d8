import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;

/** A follower installs a snapshot, and then returns to a configuration that the snapshot has replaced. */
public final class SnapshotForgotten {
    public static void main(String[] args) {
        // The limit stands for a backlog that does not fit in one request.
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(Group.settings, 1);
        Group.run(args[0], List.of("A", "B", "C", "D", "E"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            Group.awaitLog("A", "B", "C", "D", "E");
            Group.connectOnly("A", "B", "D");
            Group.setPeers("A", "A", "B", "C").get();
            System.out.println("C and E are cut off, and A changes the peers to {A, B, C}");

            Group.connectOnly("A", "B");
            Group.elect("A"); // A new term starts a new segment, so that the first one can be purged.
            Group.write("A", "x=2");
            Group.compact("A");
            long snapshot = Group.lastIndex("A");
            Group.write("A", "x=3");
            Group.setPeers("A", List.of(peer("A", 1), peer("B", 0), peer("C", 0))).get();
            System.out.println("A has a snapshot through x=2, and appends a configuration that raises its priority");
            Group.write("A", "x=4");

            var log = Group.division("C").getRaftLog();
            Group.network = (from, to, request) ->
                    to.equals("B") || to.equals("C") && log.getNextIndex() <= snapshot + 1;
            Group.await(() -> Group.applied("C").contains("x=3"));
            System.out.println("C installs the snapshot, receives x=3, and has "
                    + Group.division("C").getRaftConf().getCurrentPeers().size() + " peers");

            Group.connectOnly("C", "D", "E");
            if (!Group.campaign("C")) return false;
            Group.write("C", "x=5");
            System.out.println("A has applied " + Group.applied("A") + ", and C has applied " + Group.applied("C"));
            return !Group.applied("C").contains("x=4");
        });
    }

    private static RaftPeer peer(String id, int priority) {
        return RaftPeer.newBuilder().setId(id).setPriority(priority).build();
    }
}
