package harness;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A state machine whose state is a hash of all the commands that it has applied. */
final class HashMachine extends StateMachineAdapter {
    private static final String FILE = "hash";

    volatile int hash;
    /** The error that stopped the node, or null. */
    volatile RaftException error;

    @Override
    public void onApply(Iterator commands) {
        while (commands.hasNext()) hash = 31 * hash + commands.next().hashCode();
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            Files.writeString(Path.of(writer.getPath(), FILE), Integer.toString(hash));
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
        writer.addFile(FILE);
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            hash = Integer.parseInt(Files.readString(Path.of(reader.getPath(), FILE)));
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
        return true;
    }

    @Override
    public void onError(RaftException cause) {
        error = cause;
    }
}
