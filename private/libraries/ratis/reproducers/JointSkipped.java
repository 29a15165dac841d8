import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** A new leader leaves a joint configuration that was never committed, and the group splits in two. */
public final class JointSkipped {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            Group.awaitLog("A", "B", "C");
            Group.network = (from, to, request) -> request instanceof RequestVoteRequestProto;
            Group.setPeers("A", "A");
            Group.await(() -> !Group.division("A").getRaftConf().getPreviousPeers().isEmpty()
                    && Group.division("A").getRaftLog().getFlushIndex() == Group.lastIndex("A"));
            System.out.println("A appends the joint entry for a change to {A}, which reaches no one");
            Group.elect("A");
            System.out.println("A restarts, and is elected again");
            Group.connectOnly("B", "C");
            if (!Group.holdsWithin(5, () -> Group.division("A").getInfo().isLeaderReady())) return false;
            Group.write("A", "x=2");

            Group.elect("B");
            Group.write("B", "x=3");
            System.out.println("A has applied " + Group.applied("A") + ", and B has applied " + Group.applied("B"));
            return !Group.applied("B").contains("x=2");
        });
    }
}
