package rafttrace;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes one Raft server's trace for {@code raft-conformance check}. See docs/check/instrument.md.
 *
 * <p>Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each
 * server writes its own trace file in that directory.
 *
 * <p>Call {@link #record} while holding the lock that guards the server's state, so that the lines
 * are in the same order as the steps. Maps, collections, arrays, numbers, booleans, and null are
 * written as the corresponding JSON values, and bytes as a string. Any other object is written as a
 * string, using {@code toString}, which must show the object's contents and not its identity.
 */
public final class Recorder implements AutoCloseable {
    private static final String ROOT = System.getenv().getOrDefault("RAFT_TRACE", "");
    private static final ThreadLocal<Path> THREAD_RUN = new ThreadLocal<>();
    private static volatile Path latestRun = Paths.get(ROOT);
    /** Matches an array, an object or a buffer without its contents, as a record's text may have. */
    private static final Pattern IDENTITY =
            Pattern.compile("(\\[[BCDFIJSZ]|\\w;)@[0-9a-f]|[A-Z][\\w$/]{0,99}@[0-9a-f]{6,8}(?![\\w.:-])|Buffer\\[pos=");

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

    /**
     * Buffers the trace line for one step until {@link #flush} is called.
     *
     * @throws IllegalArgumentException if JSON cannot identify a value, such as NaN. The trace then
     *     fails {@code check}.
     */
    public synchronized void record(Map<String, ?> line) {
        if (on()) buffer(fields("server", server), line);
    }

    /**
     * Writes the buffered lines to the trace file. Call this method after persisting the server's
     * state and before sending any messages.
     */
    public synchronized void flush() {
        if (on()) write(lines.toString());
        lines.setLength(0);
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

    private void write(String text) {
        try {
            file.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException error) {
            throw new UncheckedIOException("RAFT_TRACE: cannot write the trace file", error);
        }
    }

    private void buffer(Map<String, Object> first, Map<String, ?> rest) {
        first.putAll(rest);
        try {
            first.computeIfPresent("note", (name, note) -> writableNote(note));
            lines.append(json(first, "line", false)).append('\n');
        } catch (RuntimeException | StackOverflowError error) {
            // An executor may swallow the exception, and a trace that only lacks this line could pass.
            String reason = error instanceof IllegalArgumentException ? error.getMessage() : error.toString();
            write("{\"recorderError\":" + quoted(String.valueOf(reason)) + "}\n");
            throw new IllegalArgumentException("RAFT_TRACE: cannot record a line: " + reason, error);
        }
    }

    /** Returns a note as it is, or its description if it has no JSON. The checker ignores notes. */
    private static Object writableNote(Object note) {
        try {
            json(note, "line.note", false);
            return note;
        } catch (IllegalArgumentException error) {
            return note.toString();
        }
    }

    /**
     * Returns JSON that identifies a value, or throws.
     *
     * @param path the keys that lead to the value
     * @param inSet whether to sort keys, so that a set's order depends only on its contents
     */
    private static String json(Object value, String path, boolean inSet) {
        return switch (value) {
            case null -> "null";
            case Boolean flag -> flag.toString();
            case String text -> quoted(text);
            case Number number -> number(number, path);
            case byte[] bytes -> quoted(decoded(ByteBuffer.wrap(bytes)));
            case ByteBuffer bytes -> quoted(decoded(bytes.duplicate()));
            case Map<?, ?> map -> object(map, path, inSet);
            case Set<?> set -> array(set.stream().map(item -> json(item, path, true)).sorted());
            case Collection<?> items -> array(items.stream().map(item -> json(item, path, inSet)));
            case Object items when items.getClass().isArray() ->
                array(IntStream.range(0, Array.getLength(items)).mapToObj(k -> json(Array.get(items, k), path, inSet)));
            default -> quoted(description(value, path));
        };
    }

    private static String array(Stream<String> items) {
        return items.collect(Collectors.joining(",", "[", "]"));
    }

    private static String object(Map<?, ?> map, String path, boolean inSet) {
        Map<String, String> members = inSet ? new TreeMap<>() : new LinkedHashMap<>();
        map.forEach((key, value) -> {
            String keyJson = json(key, path, true);
            String name = keyJson.startsWith("\"") ? keyJson : quoted(keyJson);
            String member = name + ":" + json(value, path + "." + name.substring(1, name.length() - 1), inSet);
            if (members.put(name, member) != null)
                throw new IllegalArgumentException(path + " has two keys that are written as " + name);
        });
        return "{" + String.join(",", members.values()) + "}";
    }

    /** Returns the exact digits of an integer. The checker reads any other number as a double. */
    private static String number(Number number, String path) {
        double nearest = number.doubleValue();
        boolean isFloat = number instanceof Double || number instanceof Float;
        if (isFloat && nearest % 1 == 0) return new BigDecimal(nearest).toPlainString();
        try {
            BigDecimal exact = new BigDecimal(number.toString()).stripTrailingZeros();
            if (isFloat || exact.scale() <= 0 || exact.compareTo(BigDecimal.valueOf(nearest)) == 0)
                return exact.toPlainString();
        } catch (NumberFormatException notFinite) {
            // NaN and the infinities are refused below.
        }
        throw new IllegalArgumentException(path + " is " + number + ", expected an integer or a finite double");
    }

    private static String description(Object value, String path) {
        String text = value.toString();
        boolean isInherited = text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()));
        if (isInherited || IDENTITY.matcher(text).find())
            throw new IllegalArgumentException(path + " is " + text + ", expected a toString that shows the contents");
        return text;
    }

    /** Decodes UTF-8. Each invalid byte becomes a lone surrogate, so different bytes stay different. */
    private static String decoded(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer text = CharBuffer.allocate(bytes.remaining());
        while (decoder.decode(bytes, text, true).isError()) text.put((char) (0xdc00 | bytes.get() & 0xff));
        return text.flip().toString();
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            // UTF-8 would turn every lone surrogate into a question mark.
            if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) json.append(String.format("\\u%04x", (int) c));
            else json.append(c);
        }
        return json.append('"').toString();
    }
}
