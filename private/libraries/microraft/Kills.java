import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.PreVoteRequest;
import java.util.List;
import rafttrace.MicroRaftRecorder;

/**
 * Tests the recorder by killing servers after a write and before its trace line. Each one then
 * replays its log. With the argument "vote" or "entry", the last restart forgets one of those.
 */
final class Kills {
    private static final Group.Id A = Group.A, B = Group.B, C = Group.C;
    private static final List<Group.Id> SERVERS = List.of(A, B, C);

    private final Group group = new Group(A, B, C);
    /** The server to kill after its next write, or null. */
    private Group.Id victim;
    private boolean isKilled;

    public static void main(String[] args) {
        new Kills().run(args.length > 0 ? args[0] : "");
    }

    private void run(String forgotten) {
        group.factory = (builder, executor, transport) -> MicroRaftRecorder.build(builder, executor, transport, SERVERS,
                operation -> operation.equals("new term") ? null : operation.toString());
        SERVERS.forEach(id -> group.disks.put(id, new Disk(() -> mayWrite(id))));
        group.links = (from, to, message) -> !(isKilled && from == victim) && (from == A || !(message instanceof PreVoteRequest));
        SERVERS.forEach(group::start);
        killAfterNextWrite(B, () -> {});
        killAfterNextWrite(C, () -> group.node(A).replicate("x"));
        killAfterNextWrite(C, () -> group.node(C).takeSnapshot());
        killAfterNextWrite(A, () -> group.node(A).replicate("y"));
        Group.require(group.write(A, "z"));
        Group.require(group.await(() -> lastIndex(B) == lastIndex(A)));
        Disk disk = group.disk(B);
        if (forgotten.equals("vote"))
            disk.persistAndFlushTerm(new DefaultRaftModelFactory().createRaftTermPersistentStateBuilder().setTerm(group.term(B)).build());
        if (forgotten.equals("entry")) disk.truncateLogEntriesFrom(lastIndex(B));
        disk.flush();
        stopRecording(B);
        group.start(B);
    }

    private long lastIndex(Group.Id id) {
        return group.result(group.node(id).getReport()).getLog().getLastLogOrSnapshotIndex();
    }

    private boolean mayWrite(Group.Id id) {
        if (id != victim) return true;
        if (isKilled) return false;
        stopRecording(id);
        return isKilled = true;
    }

    private void stopRecording(Group.Id id) {
        ((MicroRaftRecorder) ((RaftNodeImpl) group.node(id)).getExecutor()).stop();
    }

    private void killAfterNextWrite(Group.Id id, Runnable causeWrite) {
        victim = id;
        causeWrite.run();
        Group.require(group.await(() -> isKilled));
        group.settle(); // The network drops the messages that the server sent after the kill.
        victim = null;
        isKilled = false;
        group.start(id);
        Group.require(group.awaitLeader(A) && group.write(A, "after " + id));
    }
}
