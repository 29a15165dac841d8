package rafttrace;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Writes the steps of one Raft server for {@code raft-conformance check}: docs/RecorderJava.md.
 *
 * <p>RAFT_TRACE names the folder of a run, in which each server has a file. Without it nothing is recorded.
 *
 * <p>Call it under the lock that guards the server's state, so that lines are in the order of steps. A line is made of
 * maps, collections, numbers, booleans and null; anything else is written as its text.
 */
public final class Recorder implements AutoCloseable {
    private final String server;
    private final StringBuilder lines = new StringBuilder();
    /** Not a channel, which an interrupt of the server's thread would close. */
    private volatile RandomAccessFile file;
    private boolean restarted;

    /**
     * @param servers the ids of all, also of those that join later
     * @param header further fields of the trace's header, the same on every server
     */
    public Recorder(String server, Collection<String> servers, Map<String, ?> header) {
        this.server = server;
        String folder = System.getenv("RAFT_TRACE");
        if (folder == null || folder.isEmpty()) return;
        Path path = Paths.get(folder, server.replaceAll("[^\\p{L}\\p{N}.-]", "_") + ".ndjson");
        try {
            Files.createDirectories(path.getParent());
            file = new RandomAccessFile(path.toFile(), "rw");
            // A server that was killed may have left half a line.
            long whole = file.length();
            for (; whole > 0; whole--) {
                file.seek(whole - 1);
                if (file.read() == '\n') break;
            }
            file.setLength(whole);
            restarted = whole > 0;
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE: " + path, error);
        }
        if (restarted) return;
        keep(fields("format", "raft-trace", "version", 1, "servers", new TreeSet<>(servers)), header);
        flush();
    }

    /** Names and values in turn. Unlike {@code Map.of} it takes null, which is nil in a trace. */
    public static Map<String, Object> fields(Object... pairs) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int k = 0; k < pairs.length; k += 2) fields.put((String) pairs[k], pairs[k + 1]);
        return fields;
    }

    /** Whether anything is recorded; ask before you build a costly line. */
    public boolean on() {
        return file != null;
    }

    /** Whether the server ran before in this run, and so owes a line with the action Restart. */
    public boolean restarted() {
        return restarted;
    }

    /** Keeps the line of a step until {@link #flush}. */
    public synchronized void record(Map<String, ?> line) {
        if (on()) keep(fields("server", server), line);
    }

    /** Writes what was kept. Call it when the state is on disk, before messages leave. */
    public synchronized void flush() {
        try {
            if (on()) file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
            lines.setLength(0);
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE cannot be written", error);
        }
    }

    /** Ends the recording as a crash would: what was not flushed is lost. */
    @Override
    public synchronized void close() {
        try {
            if (on()) file.close();
            file = null;
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE cannot be closed", error);
        }
    }

    private void keep(Map<String, Object> first, Map<String, ?> rest) {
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
            return closed('}');
        }
        if (value instanceof Collection) {
            lines.append('[');
            for (Object element : (Collection<?>) value) json(element).append(',');
            return closed(']');
        }
        return quoted(value.toString());
    }

    private StringBuilder closed(char bracket) {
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
