package harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.function.CheckedRunnable;

/** One process of a server, from its start to its crash. */
final class Server {
    final String id;
    final Network network;
    final Trace trace;
    final HashMachine machine = new HashMachine();
    final Observer observer = new Observer(this);
    RaftServer raft;
    RaftServer.Division division;

    private boolean isUp = true;

    Server(String id, Network network, Trace trace) {
        this.id = id;
        this.network = network;
        this.trace = trace;
    }

    /** Starts the server from the files in a directory, which the first start creates. */
    void start(RaftGroup group, RaftProperties settings, Path directory) {
        boolean isRestart = Files.exists(directory);
        RaftProperties properties = new RaftProperties(settings);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        Scheduler.spawn(this, () -> {
            try {
                // The previous process is part of this JVM, and so still holds the file lock.
                Files.deleteIfExists(directory.resolve(group.getGroupId().getUuid() + "/in_use.lock"));
                raft = RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(id))
                        .setGroup(group)
                        .setProperties(properties)
                        .setStateMachine(machine)
                        .setOption(isRestart ? StartupOption.RECOVER : StartupOption.FORMAT)
                        .build();
                division = raft.getDivision(group.getGroupId());
                raft.start();
            } catch (IOException | RuntimeException error) {
                Main.abort(error);
            }
        });
        Scheduler.runUntilIdle(this);
        observer.onStarted(isRestart);
    }

    boolean isUp() {
        return isUp;
    }

    void crash() {
        isUp = false;
        Scheduler.abandon(this);
    }

    /** Takes a step: applies an input, and runs the server's threads until all of them are blocked. */
    void step(Runnable input) {
        if (!isUp) return;
        input.run();
        Scheduler.runUntilIdle(this);
        if (isUp) observer.endStep();
    }

    /** Takes a step that calls the library. Drops the call while a removed leader sleeps with its monitor. */
    void run(CheckedRunnable<IOException> call) {
        if (Scheduler.isLocked(this)) return;
        step(() -> Scheduler.spawn(this, () -> {
            try {
                call.run();
            } catch (IOException | RuntimeException error) {
                observer.onFailed(error);
            }
        }));
    }
}
