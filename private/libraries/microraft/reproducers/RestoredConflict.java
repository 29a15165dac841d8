import io.microraft.RaftConfig;
import io.microraft.model.message.PreVoteRequest;

/** Shows that a crash after installing a snapshot restores the entries that conflict with it. */
public final class RestoredConflict {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;

    public static void main(String[] args) {
        var group = new Group(A, B, C);
        group.config = RaftConfig.newBuilder().setCommitCountToTakeSnapshot(5).build();
        group.startWithLeader(A);

        // A is partitioned and appends indexes 3 to 8. B takes a snapshot at index 5 in a later term.
        group.links = (from, to, message) -> from != A && to != A && (from == B || !(message instanceof PreVoteRequest));
        for (int index = 3; index <= 8; index++) group.node(A).replicate("x" + index);
        Group.require(group.awaitLeader(B) && group.write(B, "y4") && group.write(B, "y5"));
        group.settle();

        // A crashes as soon as it has flushed the snapshot.
        group.links = (from, to, message) -> true;
        Group.require(group.await(() -> group.disk(A).snapshot() != null));
        group.links = (from, to, message) -> false;
        group.start(A);

        var log = group.result(group.node(A).getReport()).getLog();
        Group.end(log.getLastLogOrSnapshotTerm() < log.getLastSnapshotTerm(), "the snapshot of A has term "
                + log.getLastSnapshotTerm() + ", and its log ends with term " + log.getLastLogOrSnapshotTerm());
    }
}
