import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.util.*;
import java.util.function.Consumer;

/**
 * Connects your Raft implementation to {@code raft-conformance fuzz}.
 *
 * <p>Fill in each STUB, and then set FILLED_IN. Each method of Server must finish its work before it
 * returns, without real timers or a real network. docs/reference/adapter-protocol.md in
 * raft-conformance defines the states and messages.
 */
public class Adapter {
  static final boolean FILLED_IN = false;
  /** The options that your Raft uses, such as "LeaderNoOp" or "PreVote". */
  static final List<String> OPTIONS = List.of();
  /** The actions that a server takes on its own, in the same step as the input that enables them. */
  static final List<String> DOES =
      List.of("UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote", "AppendEntries");

  /** One of your servers, and the storage that survives its restarts. */
  static class Server {
    /**
     * Creates a follower with empty storage. {@code cluster.get("servers").strings()} lists the IDs
     * of all servers. The server's transport must pass each message to {@code send} instead of
     * delivering it, as in {@code send.accept(Map.of("type", "RequestVoteResponse", "source", "s1",
     * "dest", "s2", "term", 1, "voteGranted", true))}.
     */
    Server(String id, Json cluster, Consumer<Map<String, ?>> send) throws Exception {
      throw stub("Server"); // STUB
    }

    /** Fires the election timer. */
    void timeout() throws Exception {
      throw stub("timeout"); // STUB
    }

    /** Fires the leader's heartbeat timer. */
    void heartbeat() throws Exception {
      throw stub("heartbeat"); // STUB
    }

    /** Submits a command without waiting for it to commit. Returns false if it is rejected. */
    boolean clientRequest(String command) throws Exception {
      throw stub("clientRequest"); // STUB
    }

    /** Delivers a message. Returns false if the server drops it without any effect. */
    boolean receive(Json message) throws Exception {
      throw stub("receive"); // STUB
    }

    /** Replaces the server with a new one that has only the old one's storage. */
    void restart() throws Exception {
      throw stub("restart"); // STUB
    }

    /**
     * Returns the server's variables. Omit any that your Raft does not have. Use a HashMap, because
     * votedFor can be null. For example, as JSON: {@code {"role": "Leader", "currentTerm": 1,
     * "votedFor": "s1", "log": [{"term": 1, "value": "x"}], "commitIndex": 0, "lastApplied": 0,
     * "votesGranted": ["s1", "s2"], "nextIndex": {"s2": 1}, "matchIndex": {"s2": 0}}}
     */
    Map<String, ?> state() throws Exception {
      throw stub("state"); // STUB
    }
  }

  // The rest of this file implements the protocol. Basic Raft needs no changes here.

  static final PrintStream responses = new PrintStream(System.out, true, UTF_8);
  static final Map<String, Server> servers = new HashMap<>();
  static final List<Map<String, ?>> sent = Collections.synchronizedList(new ArrayList<>());

  /** Replaces all servers with new ones, and returns the response to init or reset. */
  static Map<String, ?> start(Json cluster) throws Exception {
    if (!FILLED_IN) return Map.of("refused", "fill in each STUB in raft-adapter/Adapter.java, and then set FILLED_IN");
    for (var option : cluster.get("options").strings())
      if (!OPTIONS.contains(option)) return Map.of("refused", option + " is not implemented");
    servers.clear();
    for (var id : cluster.get("servers").strings()) servers.put(id, new Server(id, cluster, sent::add));
    return Map.of("ready", true, "does", DOES, "options", OPTIONS);
  }

  /** Gives one input to one server, and returns the response. */
  static Map<String, ?> step(Json event) throws Exception {
    var server = servers.get(event.get("server").string());
    var action = event.get("action").string();
    sent.clear();
    switch (action) {
      case "Timeout", "BecomePreCandidate" -> server.timeout();
      case "AppendEntries" -> server.heartbeat();
      case "Restart" -> server.restart();
      case "ClientRequest" -> {
        var command = event.get("args").get("v").string();
        if (!server.clientRequest(command)) return Map.of("refused", "the server rejected the command");
      }
      default -> {
        if (!action.startsWith("Handle")) throw stub("a case for " + action);
        if (!server.receive(event.get("message"))) return Map.of("lost", "the server dropped the message");
      }
    }
    return Map.of("state", server.state(), "sent", sent);
  }

  /** Exits after an invalid response, so that {@code fuzz} blames the adapter and not your Raft. */
  static Error stub(String name) {
    System.err.println("fill in " + name + " in raft-adapter/Adapter.java");
    responses.println("STUB");
    System.exit(2);
    return new AssertionError("unreachable");
  }

  public static void main(String[] args) throws Exception {
    // Standard output is reserved for responses, so System.out writes to standard error.
    System.setOut(System.err);
    // An exception in any thread ends the process, even if other threads are still running.
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    Json cluster = null;
    for (String line; (line = requests.readLine()) != null; ) {
      var request = Json.parse(line);
      if (request.has("init")) cluster = request.get("init");
      responses.println(Json.format(request.has("event") ? step(request.get("event")) : start(cluster)));
    }
    System.exit(0);
  }
}
