import java.util.List;
import rafttrace.MicroRaftRecorder;

/**
 * Records a run without faults for a benchmark. The leader commits an operation before every second
 * heartbeat, until the writes are done.
 *
 * <p>Usage: {@code Steady HEARTBEATS WRITES}
 */
final class Steady {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;

    public static void main(String[] args) {
        int heartbeats = Integer.parseInt(args[0]), writes = Integer.parseInt(args[1]);
        var group = new Group(A, B, C);
        group.factory = (builder, executor, transport) -> MicroRaftRecorder.build(builder, executor, transport, List.of(A, B, C),
                operation -> operation.equals("new term") ? null : operation.toString());
        group.startWithLeader(A);
        for (int k = 0; k < heartbeats; k++) {
            if (k % 2 == 0 && k / 2 < writes) Group.require(group.write(A, "x" + k));
            group.runHeartbeatPeriod();
        }
    }
}
