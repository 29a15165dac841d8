import com.google.gson.*;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;

/**
 * Runs the Raft test vectors against your implementation. See docs/check/test-vectors.md.
 *
 * <p>Usage: {@code java -cp gson.jar:. Runner FILE...}
 *
 * <p>You provide {@link Raft#play}, which applies a vector's input to a server and returns the
 * resulting state and messages.
 */
public class Runner {
  /** The options that your implementation enables. */
  static final Set<String> OPTIONS = Set.of();
  /**
   * The fields to leave out of the comparison, because your implementation does not report them.
   */
  static final Set<String> IGNORED = Set.of("durable", "applied");
  /** Whether denying a vote may reset the election timer. */
  static final boolean ACCEPT_RESET_ON_DENIED_VOTE = false;

  static final String RESET = "electionTimerReset";
  /** Maps each heading of the summary to the names that follow it. */
  static final Map<String, Set<String>> NOTES = new TreeMap<>();

  static final Gson GSON = new GsonBuilder().serializeNulls().create();

  record Input(String action) {}
  record Vector(
      String id, String why, String level, Set<String> options, Set<String> unless, JsonObject before, Input input,
      JsonObject expect) {}

  static void note(String heading, String name) {
    NOTES.computeIfAbsent(heading, _ -> new TreeSet<>()).add(name);
  }

  /**
   * Describes each place where {@code got} differs from {@code expected}, allowing extra fields.
   * Fields in {@code IGNORED} are skipped.
   */
  static Stream<String> differences(JsonElement expected, JsonElement got, String path) {
    if (expected instanceof JsonObject a && got instanceof JsonObject b)
      return a.keySet().stream()
          .filter(key -> !IGNORED.contains(key) && !key.equals(RESET))
          .flatMap(key -> differences(a.get(key), b.get(key), path + "/" + key));
    if (expected instanceof JsonArray a && got instanceof JsonArray b && a.size() == b.size())
      return IntStream.range(0, a.size()).boxed().flatMap(k -> differences(a.get(k), b.get(k), path + "/" + k));
    return expected.equals(got) ? Stream.of() : Stream.of(path + ": expected " + expected + ", got " + got);
  }

  static boolean deniesVoteInSameTerm(Vector vector) {
    return vector.input.action.endsWith("VoteRequest")
        && vector.before.get("currentTerm").equals(vector.expect.getAsJsonObject("after").get("currentTerm"))
        && vector.expect.getAsJsonArray("sent").asList().stream()
            .noneMatch(message -> new JsonPrimitive(true).equals(message.getAsJsonObject().get("voteGranted")));
  }

  /** Describes a missing reset of the election timer, or a reset on a denied vote. */
  static Optional<String> timerFault(Vector vector, JsonObject result) {
    JsonElement expected = vector.expect.get(RESET), got = result.get(RESET);
    if (expected == null || expected.equals(got) || IGNORED.contains(RESET)) return Optional.empty();
    if (got == null || got.isJsonNull()) note("Untested fields", RESET);
    else if (expected.getAsBoolean() || deniesVoteInSameTerm(vector) && !ACCEPT_RESET_ON_DENIED_VOTE)
      return differences(expected, got, "/" + RESET).findFirst();
    else note("Allowed extra timer resets on", vector.input.action);
    return Optional.empty();
  }

  static String verdict(JsonElement json) {
    var vector = GSON.fromJson(json, Vector.class);
    for (var option : vector.options) if (!OPTIONS.contains(option)) note("Skipped the vectors that need", option);
    if (!OPTIONS.containsAll(vector.options) || !Collections.disjoint(OPTIONS, vector.unless)) return "skipped";
    var result = GSON.toJsonTree(Raft.play(json)).getAsJsonObject();
    var difference = differences(vector.expect, result, "").findFirst();
    var found = difference.or(() -> timerFault(vector, result));
    if (found.isEmpty()) return "passed";
    var outcome = difference.isPresent() && vector.level.equals("may") ? "differed" : "failed";
    System.out.printf("%s %s at %s%n  %s%n", vector.id, outcome, found.get(), vector.why);
    return outcome;
  }

  public static void main(String[] files) throws IOException {
    var verdicts = new ArrayList<String>();
    for (var file : files)
      for (var vector : GSON.fromJson(Files.readString(Path.of(file)), JsonArray.class)) verdicts.add(verdict(vector));
    for (var field : IGNORED) note("Untested fields", field);
    NOTES.forEach((heading, names) -> System.out.println(heading + ": " + String.join(", ", names)));
    System.out.println(Stream.of("passed", "failed", "differed", "skipped")
        .map(outcome -> Collections.frequency(verdicts, outcome) + " " + outcome)
        .collect(Collectors.joining(", ")));
    System.exit(verdicts.contains("failed") || !verdicts.contains("passed") ? 1 : 0);
  }
}
