import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.util.*;

/**
 * Connects your Raft implementation to {@code raft-conformance fuzz}.
 *
 * <p>Fill in each STUB, and then set FILLED_IN. Each method of Server must finish its work before it
 * returns, without real timers or a real network. docs/reference/adapter-protocol.md in
 * raft-conformance defines the states and messages.
 */
public class Adapter {
  static final boolean FILLED_IN = false;
  /** The options that your Raft uses, such as "LeaderNoOp", "Compaction" or "SingleServerChanges". */
  static final List<String> OPTIONS = List.of();
  /** The actions that a server takes on its own, in the same step as the input that enables them. */
  static final List<String> DOES = List.of(
      "UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "ApplyEntry", "RequestVote",
      "AppendEntries", "RequestPreVote", "BecomeCandidate", "LeaderContactLapsed",
      "InstallSnapshot", "AppendNewConfiguration", "StepDown");
  /** The requests that a server may reject, and the actions that it may postpone. */
  static final List<String> MAY_DECLINE = List.of("AddLearner", "RemoveLearner");

  /** One of your servers, and the storage that survives its restarts. */
  static class Server {
    /**
     * Creates a follower with empty storage, and starts its election timer. {@code
     * cluster.get("servers").strings()} lists the IDs of all servers, and "initialVoters", if
     * present, those of the first configuration. See Host below.
     */
    Server(String id, Json cluster, Host host) throws Exception {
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

    /**
     * Submits a command without waiting for it to commit. Returns false if it is rejected. If your
     * Raft later tells the client the outcome, call one of the host's report methods.
     */
    boolean clientRequest(String command) throws Exception {
      throw stub("clientRequest"); // STUB
    }

    /** Delivers a message. Returns false if the server drops it without any effect. */
    boolean receive(Json message) throws Exception {
      throw stub("receive"); // STUB
    }

    /** Replaces the server with a new one that has only the old one's storage and host. */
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

    /**
     * Returns every command that the state machine has executed, in order. A snapshot must include
     * this list, and an InstallSnapshotRequest can carry it in its "note".
     */
    List<String> commands() throws Exception {
      throw stub("commands"); // STUB
    }

    // The remaining stubs are called only with the options that they name. With Compaction, add
    // "snapshot" to the state. Its lastIncludedIndex and lastIncludedTerm start at 0. With
    // membership changes, add "configuration" to the state, and also to its snapshot and to each
    // InstallSnapshotRequest. A configuration entry executes no command. If your Raft uses a
    // configuration only once it is applied, also list ConfigurationAppliedLate.
    //
    // PreVote needs no further stub. During a pre-vote, report the role "PreCandidate", and the
    // pre-votes in "votesGranted". A PreVoteRequest has the next term, and so does a
    // PreVoteResponse that grants it. With PreVote or CheckQuorum, a follower may trust its leader
    // until its election timer fires. Only if a separate clock ends that trust, remove
    // LeaderContactLapsed from the list of actions above, and add a case below that advances this
    // clock.

    /**
     * Takes a snapshot at lastApplied, and compacts the log (Compaction). Returns false if the
     * server rejects the request.
     */
    boolean takeSnapshot() throws Exception {
      throw stub("takeSnapshot"); // STUB
    }

    /**
     * Proposes to add a voter (SingleServerChanges). Returns false if the server rejects the
     * request.
     */
    boolean addServer(String id) throws Exception {
      throw stub("addServer"); // STUB
    }

    /**
     * Proposes to remove a voter (SingleServerChanges). Returns false if the server rejects the
     * request.
     */
    boolean removeServer(String id) throws Exception {
      throw stub("removeServer"); // STUB
    }

    /**
     * Proposes a new set of voters (JointConsensus). Returns false if the server rejects the
     * request.
     */
    boolean changeConfiguration(List<String> voters) throws Exception {
      throw stub("changeConfiguration"); // STUB
    }
  }

  // The rest of this file implements the protocol. Only further options need changes here.

  /**
   * A server's network, disk and clock. Your Raft must use it for every send, durable write and
   * timer.
   */
  static class Host {
    private final List<Map<String, ?>> sent = new ArrayList<>();
    private final Map<String, List<Object>> results = new HashMap<>();
    private final Set<String> timers = new TreeSet<>();
    private boolean electionTimerReset;
    /** The number of writes and sends until the server crashes. */
    private int effectsLeft = Integer.MAX_VALUE;
    /** The server's last use of this host in this step, in words. */
    private volatile String lastEffect;

    /**
     * Reports a message instead of delivering it. For example: {@code Map.of("type",
     * "RequestVoteResponse", "source", "s1", "dest", "s2", "term", 1, "voteGranted", true)}
     */
    synchronized void send(Map<String, ?> message) {
      lastEffect = "sent a message";
      if (effectsLeft-- > 0) sent.add(message);
    }

    /**
     * Reports that a client is told that its command is committed, or that the entry which this
     * server appended for it never will be.
     */
    void reportResult(String command, boolean succeeded) {
      report(succeeded ? "succeeded" : "failed", command);
    }

    /**
     * Reports a success along with the client's value. A command must return the one that was
     * executed before it, or null.
     */
    void reportValue(String command, String value) {
      var result = new HashMap<String, String>(Map.of("command", command));
      result.put("value", value);
      report("succeeded", result);
    }

    /**
     * Reports that a client is told that the outcome is unknown. If your servers answer every
     * client, add "answers" to "can" in start.
     */
    void reportUnknown(String command) {
      report("unknown", command);
    }

    private synchronized void report(String outcome, Object result) {
      lastEffect = "reported a result";
      if (effectsLeft > 0) results.computeIfAbsent(outcome, key -> new ArrayList<>()).add(result);
    }

    /**
     * Returns false if the server has crashed earlier in this step. Call it once before each atomic
     * write, and skip the write if it returns false. The server still runs to the end of the step,
     * so it must read its storage only when it restarts.
     */
    synchronized boolean mayWrite() {
      lastEffect = "wrote to storage";
      return effectsLeft-- > 0;
    }

    /**
     * Starts or resets the "election" or "heartbeat" timer. A timer fires only once, so its handler
     * must start it again.
     */
    synchronized void startTimer(String name) {
      checkTimer(name);
      lastEffect = "started a timer";
      timers.add(name);
      electionTimerReset |= name.equals("election");
    }

    /** Cancels a timer, if it is pending. */
    synchronized void stopTimer(String name) {
      checkTimer(name);
      if (timers.remove(name)) lastEffect = "stopped a timer";
    }

    private static void checkTimer(String name) {
      if (!name.equals("election") && !name.equals("heartbeat"))
        misuse(name + " is not a timer. Use election or heartbeat.");
    }

    private synchronized void beginStep(Json event) {
      if (!sent.isEmpty())
        misuse("a server sent a message outside its step. Finish all work before returning.");
      lastEffect = null;
      electionTimerReset = false;
      effectsLeft = event.has("crash") ? event.get("crash").integer() : Integer.MAX_VALUE;
    }

    private synchronized void reboot() {
      timers.clear();
      effectsLeft = Integer.MAX_VALUE;
    }

    private synchronized Map<String, ?> report() {
      var fields = new HashMap<String, Object>();
      fields.put("sent", List.copyOf(sent));
      fields.put("timers", timers);
      fields.put("electionTimerReset", electionTimerReset);
      if (!results.isEmpty()) fields.put("results", Map.copyOf(results));
      sent.clear();
      results.clear();
      return fields;
    }
  }

  static final PrintStream responses = new PrintStream(System.out, true, UTF_8);
  static final Map<String, Server> servers = new HashMap<>();
  static final Map<String, Host> hosts = new HashMap<>();

  /** Replaces all servers with new ones, and returns the response to init or reset. */
  static Map<String, ?> start(Json cluster) throws Exception {
    if (!FILLED_IN) return Map.of("refused", "fill in each STUB in raft-adapter/Adapter.java, and then set FILLED_IN");
    for (var option : cluster.get("options").strings())
      if (!OPTIONS.contains(option)) return Map.of("refused", option + " is not implemented");
    servers.clear();
    hosts.clear();
    for (var id : cluster.get("servers").strings()) {
      hosts.put(id, new Host());
      servers.put(id, new Server(id, cluster, hosts.get(id)));
    }
    return Map.of("ready", true, "does", DOES, "options", OPTIONS, "mayDecline", MAY_DECLINE, "can", List.of("crash"));
  }

  /** Gives an input other than Restart to a server. Returns false if it is not accepted. */
  static boolean give(Server server, Host host, Json event) throws Exception {
    var action = event.get("action").string();
    var args = event.get("args");
    return switch (action) {
      case "Timeout", "BecomePreCandidate" -> {
        host.stopTimer("election");
        server.timeout();
        yield true;
      }
      case "AppendEntries", "InstallSnapshot" -> {
        host.stopTimer("heartbeat");
        server.heartbeat();
        yield true;
      }
      case "ClientRequest" -> server.clientRequest(args.get("v").string());
      case "TakeSnapshot" -> server.takeSnapshot();
      case "AddServer" -> server.addServer(args.get("j").string());
      case "RemoveServer" -> server.removeServer(args.get("j").string());
      case "ChangeConfiguration" -> server.changeConfiguration(args.get("newVoters").strings());
      default -> {
        if (action.startsWith("Handle")) yield server.receive(event.get("message"));
        if (MAY_DECLINE.contains(action)) yield false;
        throw stub("a case for " + action);
      }
    };
  }

  /** Returns the response to an input that was not accepted. That response would hide any effect. */
  static Map<String, ?> decline(Host host, Json event, boolean hasChanged) {
    if (host.lastEffect != null || hasChanged) {
      var name = event.has("message") ? "receive" : event.get("action").string();
      var effect = Objects.requireNonNullElse(host.lastEffect, "changed its state");
      misuse(name + " returned false, but the server " + effect
          + ". Return false only for an input that has no effect.");
    }
    return event.has("message")
        ? Map.of("lost", "the server dropped the message")
        : Map.of("refused", "the server rejected the request");
  }

  /** Runs one event, and returns the response. */
  static Map<String, ?> step(Json event) throws Exception {
    var id = event.get("server").string();
    var server = servers.get(id);
    var host = hosts.get(id);
    var before = Json.format(server.state());
    host.beginStep(event);
    var isRestart = event.get("action").string().equals("Restart");
    if (!isRestart && !give(server, host, event))
      return decline(host, event, !Json.format(server.state()).equals(before));
    if (isRestart || event.has("crash")) {
      host.reboot();
      server.restart();
    }
    var commands = server.commands();
    var response = new HashMap<String, Object>(host.report());
    response.put("state", server.state());
    response.put("digest", Json.format(commands));
    response.put("executed", commands.isEmpty() ? null : commands.getLast());
    return response;
  }

  /** Exits after an invalid response, so that {@code fuzz} blames the adapter and not your Raft. */
  static Error stub(String name) {
    System.err.println("fill in " + name + " in raft-adapter/Adapter.java");
    responses.println("STUB");
    System.exit(2);
    return new AssertionError("unreachable");
  }

  /** Exits after telling {@code fuzz} that the adapter broke a rule of this file. */
  static void misuse(String message) {
    responses.println("MISUSE: " + message);
    Runtime.getRuntime().halt(2);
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
