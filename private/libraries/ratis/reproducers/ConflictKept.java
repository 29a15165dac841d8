import java.util.List;
import org.apache.ratis.protocol.RaftClientRequest;

/** A follower keeps conflicting entries when it installs a snapshot, and replicates them as leader. */
public final class ConflictKept {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C", "D", "E"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            Group.awaitLog("A", "B", "C", "D", "E");
            Group.connectOnly("B", "C", "D");
            long end = Group.lastIndex("A") + 8;
            for (int count = 0; count < 8; count++) Group.submit("A", RaftClientRequest.writeRequestType(), "lost");
            Group.await(() -> Group.division("A").getRaftLog().getFlushIndex() == end);
            System.out.println("A and E are cut off, and A appends eight commands that never commit");

            Group.elect("B");
            Group.write("B", "x=2");
            Group.compact("B");
            Group.elect("B"); // The restart discards a request with entries, which B would retry forever.
            Group.connectOnly("A", "B", "C", "D");
            Group.await(() -> Group.applied("A").contains("x=2"));
            System.out.println("A installs the snapshot of B");
            Group.write("B", "x=3");
            Group.awaitLog("B", "A", "C", "D");

            Group.connectOnly("A", "C", "D", "E");
            if (!Group.campaign("A")) throw new IllegalStateException("A was not elected");
            Group.write("A", "x=4");
            Group.await(() -> Group.applied("E").contains("x=4"));
            System.out.println("A has applied " + Group.applied("A") + ", and E has applied " + Group.applied("E"));
            return !Group.applied("E").contains("x=2");
        });
    }
}
