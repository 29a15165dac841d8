import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;

/** Shows that two of three voting members never elect a leader, because a node ignores the term of a denied pre-vote. */
public final class DeniedPreVote {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;

    public static void main(String[] args) {
        var group = new Group(A, B, C);
        group.startWithLeader(A);

        // A is partitioned and appends x. B grants a pre-vote to C, whose elections then time out.
        group.links = (from, to, message) -> from == C && to == B && message instanceof PreVoteRequest
                || from == B && message instanceof PreVoteResponse;
        group.node(A).replicate("x");
        Group.require(group.await(() -> !group.isLeader(A) && group.term(C) > group.term(A) + 1));

        // C restarts and B fails. C denies A for its term, and A denies C for its log.
        group.links = (from, to, message) -> false;
        group.start(C);
        group.settle();
        group.links = (from, to, message) -> from != B && to != B;
        boolean isStuck = !group.await(() -> group.isLeader(A) || group.isLeader(C));
        Group.end(isStuck, "A and C have " + (isStuck ? "no leader after a minute" : "a leader"));
    }
}
