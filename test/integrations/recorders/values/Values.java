import static rafttrace.Recorder.fields;

import rafttrace.Recorder;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Records Java's values for values.slow.test.ts, which describes the arguments. */
public final class Values {
    private record Reply(Object content) {}

    private static final Recorder TRACE = new Recorder("s1", List.of("s1"), Map.of());

    private Values() {}

    /** Runs the mode that the first argument names. */
    public static void main(String[] args) {
        switch (args[0]) {
            case "forms" -> forms();
            case "refuse" -> refuse(args[1]);
            default -> store(Long.parseLong(args[1]));
        }
        TRACE.flush();
    }

    private static void respond(Object value, String json) {
        TRACE.record(
                fields("applied", List.of(fields("index", 1, "response", value)), "note", json));
    }

    private static void forms() {
        respond(null, "null");
        respond("é😀".getBytes(StandardCharsets.UTF_8), "\"é😀\"");
        ByteBuffer buffer = ByteBuffer.wrap(new byte[] {1, -61, -87, -61, -1}, 1, 4);
        respond(List.of(buffer, buffer), "[\"é\\udcc3\\udcff\",\"é\\udcc3\\udcff\"]");
        respond(Character.toString(0xd800), "\"\\ud800\"");
        respond(new Object[] {new int[] {1, 2}, null}, "[[1,2],null]");
        respond(BigInteger.TWO.pow(64).add(BigInteger.ONE), "18446744073709551617");
        respond(
                List.of(0x1p60, -0.0, 0.5f, new BigDecimal("1.50")),
                "[1152921504606846976,0,0.5,1.5]");
        respond(Map.of(1, 2, List.of(3), 4), "{\"1\":2,\"[3]\":4}");
        respond(new LinkedHashSet<>(List.of("b", "a")), "[\"a\",\"b\"]");
        respond(
                new LinkedHashSet<>(List.of(fields("a", 2, "b", 1), fields("b", 2, "a", 1))),
                "[{\"a\":1,\"b\":2},{\"a\":2,\"b\":1}]");
        respond(List.of(TimeUnit.DAYS, new Reply(1)), "[\"DAYS\",\"Reply[content=1]\"]");
    }

    private static void refuse(String name) {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        Object value =
                switch (name) {
                    case "not-finite" -> Double.NaN;
                    case "same-keys" -> Map.of(1, 1, "1", 2);
                    case "opaque" -> new Object();
                    case "buffer-in-record" -> new Reply(ByteBuffer.allocate(1));
                    case "array-in-record" -> new Reply(new byte[1]);
                    case "long-fraction" -> new BigDecimal("0.10000000000000000001");
                    default -> cycle;
                };
        try {
            respond(value, name);
        } catch (IllegalArgumentException error) {
            System.err.println(error.getMessage());
        }
    }

    private static Object reply(long number) {
        return Map.of("x", List.of(new byte[] {'o', 'k'}, number));
    }

    private static void store(long number) {
        byte[] first = {0, -128};
        var writes = Map.of(first, 1, new byte[] {0, -127}, 2, "gone", 3);
        var effect = fields("index", 1, "response", reply(1L << 60), "writes", writes);
        // No note is refused.
        TRACE.record(fields("applied", List.of(effect), "note", new Object()));
        TRACE.record(
                fields("applied", List.of(fields("index", 2, "writes", fields("gone", null)))));
        var success = fields("command", "a", "value", reply(number));
        TRACE.record(fields("results", fields("succeeded", List.of(success))));
        var served =
                List.of(
                        fields("id", "q", "key", first.clone(), "value", 1),
                        fields("id", "r", "key", "gone", "value", null));
        TRACE.record(fields("reads", fields("begun", List.of("q", "r"), "served", served)));
    }
}
