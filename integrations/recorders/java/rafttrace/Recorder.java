package rafttrace;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Writes one Raft server's trace for {@code raft-conformance check}. See docs/check/instrument.md.
 *
 * <p>Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each
 * server writes its own trace file in that directory.
 *
 * <p>Call {@link #record} while holding the lock that guards the server's state, so that the lines
 * are in the same order as the steps. Maps, collections, numbers, booleans, and null are written as
 * the corresponding JSON values. Any other object is written as a string, using {@code toString}.
 */
public final class Recorder implements AutoCloseable {
    private static final String ROOT = System.getenv().getOrDefault("RAFT_TRACE", "");
    private static final ThreadLocal<Path> THREAD_RUN = new ThreadLocal<>();
    private static volatile Path latestRun = Paths.get(ROOT);

    private final String server;
    private final StringBuilder lines = new StringBuilder();
    /** The trace file. Not a FileChannel, which closes if the server's thread is interrupted. */
    private volatile RandomAccessFile file;
    private boolean restarted;

    /**
     * Creates a server's trace file, or reopens it for appending after a restart.
     *
     * @param server the ID of the server to record
     * @param servers the IDs of every server in the run, including those that join later
     * @param header additional header fields, which must be identical on every server
     * @throws UncheckedIOException if the file cannot be opened
     */
    public Recorder(String server, Collection<String> servers, Map<String, ?> header) {
        this.server = server;
        if (ROOT.isEmpty()) return;
        Path run = THREAD_RUN.get() != null ? THREAD_RUN.get() : latestRun;
        Path path = run.resolve(traceName(server));
        try {
            Files.createDirectories(path.getParent());
            file = new RandomAccessFile(path.toFile(), "rw");
            // Remove the partial line that a killed server may have left at the end of the file.
            long length = file.length();
            for (; length > 0; length--) {
                file.seek(length - 1);
                if (file.read() == '\n') break;
            }
            file.setLength(length);
            restarted = length > 0;
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE: " + path, error);
        }
        if (restarted) return;
        buffer(fields("format", "raft-trace", "version", 1, "servers", new TreeSet<>(servers)), header);
        flush();
    }

    /**
     * Starts a new run, so that one process can record many tests. Recorders that this thread opens
     * afterward write to a new subdirectory of RAFT_TRACE, so tests can run in parallel. A thread
     * that has started no run uses the latest run of the process.
     *
     * @param name the start of the subdirectory's name, which ends in the first unused number
     * @return the subdirectory, or null if RAFT_TRACE is not set
     * @throws UncheckedIOException if the subdirectory cannot be created
     */
    public static Path startRun(String name) {
        if (ROOT.isEmpty()) return null;
        for (int n = 1; ; n++) {
            Path run = Paths.get(ROOT, fileName(name) + "-" + n);
            try {
                Files.createDirectories(run.getParent());
                THREAD_RUN.set(Files.createDirectory(run));
                latestRun = run;
                return run;
            } catch (IOException error) {
                boolean isTaken = error instanceof FileAlreadyExistsException && Files.exists(run);
                if (!isTaken) throw new UncheckedIOException("RAFT_TRACE: " + run, error);
            }
        }
    }

    /**
     * Returns a mutable map of the given alternating keys and values. Unlike {@code Map.of}, this
     * method allows null values, which a trace needs for fields such as votedFor.
     */
    public static Map<String, Object> fields(Object... pairs) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int k = 0; k < pairs.length; k += 2) fields.put((String) pairs[k], pairs[k + 1]);
        return fields;
    }

    /** Returns true if recording is enabled. Check this before building an expensive line. */
    public boolean on() {
        return file != null;
    }

    /**
     * Returns true if the server has already run in this trace. If so, the caller must record a
     * line with the Restart action first.
     */
    public boolean restarted() {
        return restarted;
    }

    /** Buffers the trace line for one step until {@link #flush} is called. */
    public synchronized void record(Map<String, ?> line) {
        if (on()) buffer(fields("server", server), line);
    }

    /**
     * Writes the buffered lines to the trace file. Call this method after persisting the server's
     * state and before sending any messages.
     */
    public synchronized void flush() {
        try {
            if (on()) file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
            lines.setLength(0);
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE: cannot write the trace file", error);
        }
    }

    /** Closes the trace file. Lines that have not been flushed are discarded, as in a crash. */
    @Override
    public synchronized void close() {
        try {
            if (on()) file.close();
            file = null;
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE: cannot close the trace file", error);
        }
    }

    private static String fileName(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}.-]", "_");
    }

    /** Returns a distinct file name for each ID, by percent-encoding punctuation other than a colon. */
    private static String traceName(String server) {
        StringBuilder name = new StringBuilder();
        for (char c : server.toCharArray()) {
            if (c > 127 || Character.isLetterOrDigit(c) || c == '.' || c == '-') name.append(c);
            else name.append(c == ':' ? "_" : String.format("%%%02x", (int) c));
        }
        return name + ".ndjson";
    }

    private void buffer(Map<String, Object> first, Map<String, ?> rest) {
        first.putAll(rest);
        json(first).append('\n');
    }

    private StringBuilder json(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean) return lines.append(value);
        if (value instanceof Map) {
            lines.append('{');
            ((Map<?, ?>) value).forEach((name, field) -> {
                quoted(name.toString()).append(':');
                json(field).append(',');
            });
            return closeWith('}');
        }
        if (value instanceof Collection) {
            lines.append('[');
            for (Object element : (Collection<?>) value) json(element).append(',');
            return closeWith(']');
        }
        return quoted(value.toString());
    }

    private StringBuilder closeWith(char bracket) {
        if (lines.charAt(lines.length() - 1) == ',') lines.setLength(lines.length() - 1);
        return lines.append(bracket);
    }

    private StringBuilder quoted(String text) {
        lines.append('"');
        for (char c : text.toCharArray()) {
            if (c < ' ' || c == '"' || c == '\\') lines.append(String.format("\\u%04x", (int) c));
            else lines.append(c);
        }
        return lines.append('"');
    }
}
