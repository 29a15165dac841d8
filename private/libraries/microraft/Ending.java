import java.util.List;
import rafttrace.MicroRaftRecorder;

/**
 * Records a run for {@code progress}. It commits an operation, and then leaves the leader idle or
 * with operations that it cannot commit.
 *
 * <p>Usage: {@code Ending idle|dead-majority}
 */
final class Ending {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;

    public static void main(String[] args) {
        var group = new Group(A, B, C);
        group.factory = (builder, executor, transport) -> MicroRaftRecorder.build(builder, executor, transport, List.of(A, B, C),
                operation -> operation.equals("new term") ? null : operation.toString());
        group.startWithLeader(A);
        if (args[0].equals("dead-majority")) {
            group.links = (from, to, message) -> false;
            group.result(group.node(B).terminate());
            group.result(group.node(C).terminate());
            for (int k = 0; k < 12; k++) group.node(A).replicate("x" + k);
        }
        group.settle();
    }
}
