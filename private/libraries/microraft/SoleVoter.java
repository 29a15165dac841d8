import static io.microraft.MembershipChangeMode.ADD_LEARNER;
import static io.microraft.MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;

import io.microraft.RaftConfig;
import io.microraft.persistence.NopRaftStore;
import java.util.List;
import rafttrace.MicroRaftRecorder;

/**
 * Tests the recorder on a group that grows from one voter and shrinks again. Without a store, a sole voter
 * appends a change, commits it and sometimes takes a snapshot, all in one task.
 */
final class SoleVoter {
    private static final Group.Id A = Group.A, B = Group.B;

    public static void main(String[] args) {
        Group.require(refusesInitialLearner());
        var group = new Group(A);
        group.config = RaftConfig.newBuilder().setCommitCountToTakeSnapshot(3).setLeaderHeartbeatPeriodSecs(20)
                .setLeaderHeartbeatTimeoutSecs(100).build();
        group.factory = (builder, executor, transport) -> MicroRaftRecorder.build(builder.setStore(new NopRaftStore()), executor,
                transport, List.of(A, B), operation -> operation.equals("new term") ? null : operation.toString());
        group.startWithLeader(A);
        group.start(B);
        for (var mode : List.of(ADD_LEARNER, ADD_OR_PROMOTE_TO_FOLLOWER, REMOVE_MEMBER)) group.change(A, B, mode);
        Group.require(group.write(A, "last"));
    }

    private static boolean refusesInitialLearner() {
        var group = new Group(A, B);
        group.factory = (builder, executor, transport) -> MicroRaftRecorder.build(builder.setInitialGroupMembers(List.of(A, B), List.of(A)),
                executor, transport, List.of(A, B), Object::toString);
        try {
            group.start(A);
            return false;
        } catch (IllegalArgumentException error) {
            return error.getMessage().contains("initial members include a learner");
        }
    }
}
