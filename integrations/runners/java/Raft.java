import com.google.gson.JsonElement;
import java.util.*;

/**
 * A minimal Raft server for the test vector runner. Replace it with your own implementation. Set
 * RAFT_BUG=FollowerCommitsPastLastNewEntry to inject a bug in which a follower commits
 * unverified entries.
 */
class Raft {
  static final boolean HAS_BUG = "FollowerCommitsPastLastNewEntry".equals(System.getenv("RAFT_BUG"));

  record Entry(int term, String value) {}
  record Message(
      String type, String source, int term, int lastLogIndex, int lastLogTerm, boolean voteGranted, int prevLogIndex,
      int prevLogTerm, List<Entry> entries, int leaderCommit, boolean success, int matchIndex) {}
  record Args(String j, int n, String v) {}
  record Input(String action, Args args, Message message) {}
  record Vector(String server, List<String> servers, Raft before, Input input) {}

  enum Role { Follower, Candidate, Leader }

  transient String id;
  transient List<String> peers;
  transient List<Object> sent = new ArrayList<>();
  transient boolean timerWasReset;

  Role role;
  String votedFor;
  int currentTerm, commitIndex, lastApplied;
  List<Entry> log;
  TreeSet<String> votesGranted = new TreeSet<>();
  Map<String, Integer> nextIndex = new HashMap<>(), matchIndex = new HashMap<>();

  int termAt(int index) {
    return index < 1 || index > log.size() ? 0 : log.get(index - 1).term;
  }

  void send(String type, String dest, Map<String, Object> fields) {
    var message = new HashMap<>(fields);
    message.putAll(Map.of("type", type, "source", id, "dest", dest, "term", currentTerm));
    sent.add(message);
  }

  Map<String, Object> append(Message m) {
    if (m.term == currentTerm) {
      role = Role.Follower;
      timerWasReset = true;
    }
    if (m.term < currentTerm || termAt(m.prevLogIndex) != m.prevLogTerm) return Map.of("success", false, "matchIndex", 0);
    int index = m.prevLogIndex;
    for (var entry : m.entries)
      if (termAt(++index) != entry.term) {
        log.subList(index - 1, log.size()).clear();
        log.add(entry);
      }
    commitIndex = Math.max(commitIndex, Math.min(m.leaderCommit, HAS_BUG ? log.size() : index));
    return Map.of("success", true, "matchIndex", index);
  }

  void receive(Message m) {
    if (m.term > currentTerm) {
      currentTerm = m.term;
      votedFor = null;
      role = Role.Follower;
    }
    boolean current = m.term == currentTerm;
    switch (m.type) {
      case "RequestVoteRequest" -> {
        int lastTerm = termAt(log.size());
        boolean upToDate = m.lastLogTerm > lastTerm || m.lastLogTerm == lastTerm && m.lastLogIndex >= log.size();
        boolean grant = current && upToDate && (votedFor == null || votedFor.equals(m.source));
        if (grant) {
          votedFor = m.source;
          timerWasReset = true;
        }
        send("RequestVoteResponse", m.source, Map.of("voteGranted", grant));
      }
      case "RequestVoteResponse" -> {
        if (current && m.voteGranted) votesGranted.add(m.source);
      }
      case "AppendEntriesRequest" -> send("AppendEntriesResponse", m.source, append(m));
      case "AppendEntriesResponse" -> {
        if (!current || role != Role.Leader) return;
        int match = matchIndex.merge(m.source, m.matchIndex, Math::max);
        nextIndex.put(m.source, Math.max(nextIndex.get(m.source) - (m.success ? 0 : 1), match + 1));
      }
    }
  }

  void handleInput(Input input) {
    var args = input.args;
    switch (input.action) {
      case "Timeout" -> {
        if (role == Role.Leader) return;
        role = Role.Candidate;
        currentTerm++;
        votedFor = id;
        votesGranted = new TreeSet<>(Set.of(id));
        timerWasReset = true;
      }
      case "ClientRequest" -> {
        if (role == Role.Leader) log.add(new Entry(currentTerm, args.v));
      }
      case "Restart" -> {
        role = Role.Follower;
        commitIndex = 0;
      }
      case "RequestVote" -> {
        if (role != Role.Candidate || !peers.contains(args.j)) return;
        send("RequestVoteRequest", args.j, Map.of("lastLogIndex", log.size(), "lastLogTerm", termAt(log.size())));
      }
      case "AppendEntries" -> {
        if (role != Role.Leader || !peers.contains(args.j)) return;
        int previous = nextIndex.get(args.j) - 1;
        if (previous + args.n > log.size()) return;
        send("AppendEntriesRequest", args.j, Map.of(
            "prevLogIndex", previous, "prevLogTerm", termAt(previous),
            "entries", log.subList(previous, previous + args.n), "leaderCommit", commitIndex));
      }
      default -> receive(input.message);
    }
  }

  /**
   * Takes the actions that need no input: becoming leader, advancing commitIndex, and applying
   * committed entries.
   */
  void takeInternalActions() {
    int majority = (peers.size() + 1) / 2 + 1;
    if (role == Role.Candidate && votesGranted.size() >= majority) {
      role = Role.Leader;
      for (var peer : peers) {
        nextIndex.put(peer, log.size() + 1);
        matchIndex.put(peer, 0);
      }
    }
    for (int index = commitIndex + 1; role == Role.Leader && index <= log.size(); index++) {
      int copies = 1;
      for (int match : matchIndex.values()) if (match >= index) copies++;
      if (copies >= majority && termAt(index) == currentTerm) commitIndex = index;
    }
    lastApplied = commitIndex;
  }

  static Object play(JsonElement json) {
    var vector = Runner.GSON.fromJson(json, Vector.class);
    var server = vector.before;
    server.id = vector.server;
    server.peers = vector.servers.stream().filter(other -> !other.equals(server.id)).toList();
    server.handleInput(vector.input);
    server.takeInternalActions();
    return Map.of("after", server, "sent", server.sent, "electionTimerReset", server.timerWasReset);
  }
}
