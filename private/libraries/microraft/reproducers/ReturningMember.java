import io.microraft.MembershipChangeMode;

/** Shows that a member that is removed and added again terminates, and leaves its group without a quorum. */
public final class ReturningMember {
    private static final Group.Id A = Group.A, B = Group.B;

    public static void main(String[] args) {
        var group = new Group(A, B);
        group.startWithLeader(A);

        // B receives its removal only after its return.
        group.change(A, B, MembershipChangeMode.REMOVE_MEMBER);
        group.change(A, B, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);

        boolean isStuck = !group.write(A, "x");
        Group.end(isStuck, "B is " + group.node(B).getStatus() + ", and x is " + (isStuck ? "not " : "") + "committed");
    }
}
