package harness;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Keeps a server's log, term, and vote in memory across restarts. Snapshots use the library's own files. */
final class Disk extends DefaultJRaftServiceFactory {
    final Path snapshotDirectory;

    private final NavigableMap<Long, LogEntry> entries = new ConcurrentSkipListMap<>();
    private volatile long firstIndex = 1;
    private volatile long term;
    private volatile PeerId votedFor = PeerId.emptyPeer();
    /** The number of writes that will still succeed, or a negative number after a power failure. */
    private volatile long writesLeft = Long.MAX_VALUE;

    Disk(Path snapshotDirectory) {
        this.snapshotDirectory = snapshotDirectory;
    }

    /** Makes every write after the given number fail, until {@link #restorePower} is called. */
    void losePowerAfter(int writes) {
        writesLeft = writes;
    }

    void restorePower() {
        writesLeft = Long.MAX_VALUE;
    }

    boolean hasLostPower() {
        return writesLeft < 0;
    }

    /** Erases the vote, as a faulty storage would. */
    void forgetVote() {
        votedFor = PeerId.emptyPeer();
    }

    private synchronized boolean write(Runnable change) {
        if (--writesLeft < 0) throw new IllegalStateException("power failure");
        change.run();
        return true;
    }

    /** Returns the configuration in an entry, which must have one. */
    static ConfigurationEntry configurationOf(LogEntry entry) {
        return new ConfigurationEntry(
                entry.getId().copy(),
                new Configuration(entry.getPeers(), entry.getLearners()),
                entry.getOldPeers() == null
                        ? new Configuration()
                        : new Configuration(entry.getOldPeers(), entry.getOldLearners()));
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return new Log();
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return new Meta();
    }

    private final class Log implements LogStorage {
        @Override
        public boolean init(LogStorageOptions options) {
            for (LogEntry entry : entries.values())
                if (entry.getPeers() != null) options.getConfigurationManager().add(configurationOf(entry));
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public long getFirstLogIndex() {
            return firstIndex;
        }

        @Override
        public long getLastLogIndex() {
            return entries.isEmpty() ? 0 : entries.lastKey();
        }

        @Override
        public LogEntry getEntry(long index) {
            return entries.get(index);
        }

        @Override
        @Deprecated
        public long getTerm(long index) {
            return entries.containsKey(index) ? entries.get(index).getId().getTerm() : 0;
        }

        @Override
        public boolean appendEntry(LogEntry entry) {
            return appendEntries(List.of(entry)) == 1;
        }

        @Override
        public int appendEntries(List<LogEntry> batch) {
            write(() -> batch.forEach(entry -> entries.put(entry.getId().getIndex(), entry)));
            return batch.size();
        }

        @Override
        public boolean truncatePrefix(long firstIndexKept) {
            return write(() -> {
                firstIndex = firstIndexKept;
                entries.headMap(firstIndexKept).clear();
            });
        }

        @Override
        public boolean truncateSuffix(long lastIndexKept) {
            return write(() -> entries.tailMap(lastIndexKept, false).clear());
        }

        @Override
        public boolean reset(long nextIndex) {
            return write(() -> {
                firstIndex = nextIndex;
                entries.clear();
            });
        }
    }

    private final class Meta implements RaftMetaStorage {
        @Override
        public boolean init(RaftMetaStorageOptions options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public long getTerm() {
            return term;
        }

        @Override
        public PeerId getVotedFor() {
            return votedFor;
        }

        @Override
        public boolean setTerm(long newTerm) {
            return setTermAndVotedFor(newTerm, votedFor);
        }

        @Override
        public boolean setVotedFor(PeerId candidate) {
            return setTermAndVotedFor(term, candidate);
        }

        @Override
        public boolean setTermAndVotedFor(long newTerm, PeerId candidate) {
            return write(() -> {
                term = newTerm;
                votedFor = candidate.copy();
            });
        }
    }
}
