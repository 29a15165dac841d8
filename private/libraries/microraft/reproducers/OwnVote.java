import io.microraft.MembershipChangeMode;
import io.microraft.model.message.PreVoteRequest;
import java.util.Set;

/** Shows that a leader that has appended its own removal still counts its own vote. */
public final class OwnVote {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C, D = Group.D;

    public static void main(String[] args) {
        var group = new Group(A, B, C, D);
        group.startWithLeader(A);

        // A removes itself. C and D receive the entry, but their responses are lost.
        group.links = (from, to, message) -> from == A && to != B;
        group.node(A).changeMembership(A, MembershipChangeMode.REMOVE_MEMBER, 0);
        Group.require(group.await(() -> !group.isLeader(A)));

        // C and D are a majority of {B, C, D}. C is partitioned as soon as it has acknowledged x.
        group.links = (from, to, message) -> connects(C, D, from, to) && (from == C || !(message instanceof PreVoteRequest));
        Group.require(group.awaitLeader(C) && group.write(C, "x"));

        // A has only the vote of B, but adds its own. Its second term is higher than the term of x.
        while (group.term(A) <= group.term(C)) {
            group.links = (from, to, message) -> false;
            Group.require(group.await(() -> !group.isLeader(A)));
            group.links = (from, to, message) -> connects(A, B, from, to);
            Group.endUnless(group.awaitLeader(A), "A was not elected by B alone");
            group.settle();
        }

        // The last entry of B has the highest term, so D votes for B and replaces x.
        group.links = (from, to, message) -> connects(B, D, from, to);
        Group.require(group.awaitLeader(B) && group.write(B, "y"));
        group.settle();
        group.exitIfLost(B, "x");
    }

    private static boolean connects(Group.Id one, Group.Id other, Group.Id from, Group.Id to) {
        return Set.of(from, to).equals(Set.of(one, other));
    }
}
