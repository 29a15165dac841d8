import com.google.gson.*;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;

/**
 * Runs the Raft test vectors (docs/Vectors.md) on your Raft: java -cp gson.jar:. Runner FILE...
 * Yours is Raft.play: it takes a vector, and gives what came of its input.
 */
public class Runner {
  /** The options that your Raft has. */
  static final Set<String> OPTIONS = Set.of();
  /** The fields that it has not. */
  static final Set<String> IGNORED = Set.of("durable", "applied");

  static final Gson GSON = new GsonBuilder().serializeNulls().create();

  record Vector(String id, String why, String level, Set<String> options, Set<String> unless, JsonObject expect) {}

  /** Where got differs from what a vector expects. It may have more fields. */
  static Stream<String> differences(JsonElement expected, JsonElement got, String path) {
    if (expected instanceof JsonObject a && got instanceof JsonObject b)
      return a.keySet().stream()
          .filter(key -> !IGNORED.contains(key))
          .flatMap(key -> differences(a.get(key), b.get(key), path + "/" + key));
    if (expected instanceof JsonArray a && got instanceof JsonArray b && a.size() == b.size())
      return IntStream.range(0, a.size()).boxed().flatMap(k -> differences(a.get(k), b.get(k), path + "/" + k));
    return expected.equals(got) ? Stream.of() : Stream.of(path + ": expected " + expected + ", got " + got);
  }

  static String verdict(JsonElement json) {
    var vector = GSON.fromJson(json, Vector.class);
    if (!OPTIONS.containsAll(vector.options) || !Collections.disjoint(OPTIONS, vector.unless)) return "skipped";
    var found = differences(vector.expect, GSON.toJsonTree(Raft.play(json)), "").findFirst();
    if (found.isEmpty()) return "passed";
    var word = vector.level.equals("must") ? "failed" : "differed";
    System.out.printf("%s %s at %s%n  %s%n", vector.id, word, found.get(), vector.why);
    return word;
  }

  public static void main(String[] files) throws IOException {
    var verdicts = new ArrayList<String>();
    for (var file : files)
      for (var vector : GSON.fromJson(Files.readString(Path.of(file)), JsonArray.class)) verdicts.add(verdict(vector));
    System.out.println(Stream.of("passed", "failed", "differed", "skipped")
        .map(word -> Collections.frequency(verdicts, word) + " " + word)
        .collect(Collectors.joining(", ")));
    System.exit(verdicts.contains("failed") || !verdicts.contains("passed") ? 1 : 0);
  }
}
