import io.microraft.MembershipChangeMode;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import java.util.Set;

/** Shows that two of four voting members can commit while the other two elect a leader. */
public final class SplitBrain {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C, D = Group.D;

    public static void main(String[] args) {
        var group = new Group(A, B, C, D);
        group.startWithLeader(A);

        // A is partitioned and appends the removal of D. B votes for C, but receives no entries from C.
        group.links = (from, to, message) -> from != A && to != A
                && (from == C || !(message instanceof PreVoteRequest)) && !(to == B && message instanceof AppendEntriesRequest);
        group.node(A).changeMembership(D, MembershipChangeMode.REMOVE_MEMBER, 0);
        Group.require(group.await(() -> !group.isLeader(A)) && group.awaitLeader(C));

        // The network splits in half. C and D are two of {A, B, C, D}, and A and B are two of {A, B, C}.
        var left = Set.of(A, B);
        group.links = (from, to, message) -> left.contains(from) == left.contains(to);
        Group.endUnless(group.write(C, "x"), "C did not commit x with D alone");
        Group.endUnless(group.awaitLeader(A) && group.write(A, "y"), "A did not commit y with B alone");
        group.write(C, "z");
        group.settle();
        group.exitIfLost(A, "x");
    }
}
