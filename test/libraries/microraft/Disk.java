import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.*;
import io.microraft.model.persistence.*;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** What a server keeps over a crash: all that it has flushed, and nothing else. */
final class Disk implements RaftStore {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private final List<Runnable> unflushed = new ArrayList<>();
    private final TreeMap<Long, LogEntry> log = new TreeMap<>();
    private RaftEndpointPersistentState self;
    private RaftGroupMembersView founders;
    private RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().setTerm(0).build();
    private SnapshotEntry snapshot;

    /** Null before the first start. */
    RestoredRaftState recover() {
        unflushed.clear();
        return self == null ? null : new RestoredRaftState(self, founders, term, snapshot, List.copyOf(log.values()));
    }

    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState self) {
        this.self = self;
        flush();
    }

    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView founders) {
        this.founders = founders;
        flush();
    }

    public void persistAndFlushTerm(RaftTermPersistentState term) {
        this.term = term;
        flush();
    }

    public void persistLogEntries(List<LogEntry> entries) {
        entries.forEach(entry -> unflushed.add(() -> log.put(entry.getIndex(), entry)));
    }

    /** The snapshots of this cluster have one chunk. */
    public void persistSnapshotChunk(SnapshotChunk only) {
        unflushed.add(() -> snapshot = MODELS.createSnapshotEntryBuilder().setIndex(only.getIndex()).setTerm(only.getTerm())
                .setGroupMembersView(only.getGroupMembersView()).setSnapshotChunks(List.of(only)).build());
    }

    /** So none is ever left incomplete. */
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
