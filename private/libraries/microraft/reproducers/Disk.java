import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.RaftGroupOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Simulates a server's stable storage. A flush is atomic, and only flushed writes survive a crash. */
final class Disk implements RaftStore {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private final BooleanSupplier mayWrite;
    private final List<Runnable> unflushed = new ArrayList<>();
    private final TreeMap<Long, LogEntry> log = new TreeMap<>();
    /** The chunks of each snapshot, by log index and then by chunk index. */
    private final TreeMap<Long, TreeMap<Integer, SnapshotChunk>> chunks = new TreeMap<>();
    private RaftEndpointPersistentState self;
    private RaftGroupMembersView initialMembers;
    private RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().setTerm(0).build();

    /** Creates an empty disk that calls {@code mayWrite} before each flush. A result of false means a crash. */
    Disk(BooleanSupplier mayWrite) {
        this.mayWrite = mayWrite;
    }

    /** Discards unflushed writes and returns the persisted state, or null before the first start. */
    RestoredRaftState recover() {
        unflushed.clear();
        return initialMembers == null ? null : new RestoredRaftState(self, initialMembers, term, snapshot(), List.copyOf(log.values()));
    }

    boolean hasMembershipChange() {
        SnapshotEntry snapshot = snapshot();
        return snapshot != null && snapshot.getGroupMembersView().getLogIndex() > 0
                || log.values().stream().anyMatch(entry -> entry.getOperation() instanceof RaftGroupOp);
    }

    /** Returns the latest complete snapshot, or null if there is none. */
    SnapshotEntry snapshot() {
        for (var each : chunks.descendingMap().values()) {
            SnapshotChunk first = each.firstEntry().getValue();
            if (each.size() == first.getSnapshotChunkCount())
                return MODELS.createSnapshotEntryBuilder().setIndex(first.getIndex()).setTerm(first.getTerm())
                        .setGroupMembersView(first.getGroupMembersView()).setSnapshotChunks(List.copyOf(each.values())).build();
        }
        return null;
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState self) {
        unflushed.add(() -> this.self = self);
        flush();
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView initialMembers) {
        unflushed.add(() -> this.initialMembers = initialMembers);
        flush();
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState term) {
        unflushed.add(() -> this.term = term);
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        entries.forEach(entry -> unflushed.add(() -> log.put(entry.getIndex(), entry)));
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        unflushed.add(() -> chunks.computeIfAbsent(chunk.getIndex(), index -> new TreeMap<>()).put(chunk.getSnapshotChunkIndex(), chunk));
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        unflushed.add(() -> chunks.remove(index));
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        unflushed.add(() -> log.tailMap(index, true).clear());
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        unflushed.add(() -> log.headMap(index, true).clear());
    }

    @Override
    public void flush() {
        if (mayWrite.getAsBoolean()) unflushed.forEach(Runnable::run);
        unflushed.clear();
    }
}
