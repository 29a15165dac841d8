import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.*;
import io.microraft.model.persistence.*;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Simulates a server's stable storage. Only flushed writes survive a crash. */
final class Disk implements RaftStore {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private final List<Runnable> unflushed = new ArrayList<>();
    private final TreeMap<Long, LogEntry> log = new TreeMap<>();
    private RaftEndpointPersistentState self;
    private RaftGroupMembersView initialVoters;
    private RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().setTerm(0).build();
    private SnapshotEntry snapshot;

    /**
     * Discards unflushed writes and returns the persisted state, or null before the first start.
     */
    RestoredRaftState recover() {
        unflushed.clear();
        return self == null ? null : new RestoredRaftState(self, initialVoters, term, snapshot, List.copyOf(log.values()));
    }

    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState self) {
        this.self = self;
        flush();
    }

    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView initialVoters) {
        this.initialVoters = initialVoters;
        flush();
    }

    public void persistAndFlushTerm(RaftTermPersistentState term) {
        this.term = term;
        flush();
    }

    public void persistLogEntries(List<LogEntry> entries) {
        entries.forEach(entry -> unflushed.add(() -> log.put(entry.getIndex(), entry)));
    }

    /** Persists an entire snapshot, because every snapshot in these runs has exactly one chunk. */
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        unflushed.add(() -> snapshot = MODELS.createSnapshotEntryBuilder().setIndex(chunk.getIndex()).setTerm(chunk.getTerm())
                .setGroupMembersView(chunk.getGroupMembersView()).setSnapshotChunks(List.of(chunk)).build());
    }

    /** Does nothing, because a snapshot with one chunk is never left incomplete. */
    public void deleteSnapshotChunks(long index, int count) {}

    public void truncateLogEntriesFrom(long index) {
        unflushed.add(() -> log.tailMap(index, true).clear());
    }

    public void truncateLogEntriesUntil(long index) {
        unflushed.add(() -> log.headMap(index, true).clear());
    }

    public void flush() {
        unflushed.forEach(Runnable::run);
        unflushed.clear();
    }
}
