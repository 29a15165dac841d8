import io.microraft.MembershipChangeMode;
import io.microraft.RaftConfig;
import io.microraft.exception.RaftException;

/** Shows that a voting member cannot restart from a snapshot that was taken between its removal and its return. */
public final class FailedRestart {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;

    public static void main(String[] args) {
        var group = new Group(A, B, C);
        group.config = RaftConfig.newBuilder().setCommitCountToTakeSnapshot(5).build();
        group.startWithLeader(A);

        // The snapshot at index 5 does not list C, which installs it after its return.
        group.change(A, C, MembershipChangeMode.REMOVE_MEMBER);
        Group.require(group.write(A, "x4") && group.write(A, "x5"));
        group.change(A, C, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
        Group.require(group.disk(C).snapshot() != null);

        try {
            group.start(C);
        } catch (RaftException error) {
            Group.end(true, "C cannot restart: " + error.getMessage());
        }
        group.links = (from, to, message) -> from != B && to != B;
        Group.require(group.write(A, "y"));
        Group.end(false, "C has restarted");
    }
}
