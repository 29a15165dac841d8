import static io.microraft.MembershipChangeMode.ADD_LEARNER;
import static io.microraft.MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;
import static rafttrace.Recorder.fields;

import com.google.gson.JsonObject;
import io.microraft.MembershipChangeMode;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.CandidateState;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.PreVoteTimeoutTask;
import io.microraft.model.message.*;
import io.microraft.transport.Transport;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import rafttrace.MicroRaftEncoder;
import rafttrace.MicroRaftRecorder;

/** Runs one MicroRaft node, and acts as its executor, transport and clock. Timers never fire on their own. */
final class Server implements RaftNodeExecutor, Transport {
    /** Thousands of heartbeat periods, so that a leadership transfer never times out on its own. */
    private static final long TIMEOUT_SECONDS = 10_000;
    private static final RaftConfig CONFIG = RaftConfig.newBuilder().setLeaderHeartbeatTimeoutSecs(TIMEOUT_SECONDS)
            .setAppendEntriesRequestBatchSize(2).setTransferSnapshotsFromFollowersEnabled(false).build();

    private final RaftEndpoint id;
    private final List<RaftEndpoint> servers;
    private final List<RaftEndpoint> initialVoters;
    private final Network network;
    private final Disk disk = new Disk(this::survives);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Map<String, Object>> sent = new ArrayList<>();

    private RaftNodeImpl node;
    private Machine machine;
    private MicroRaftEncoder encoder;
    private boolean isRecorded = true;
    private long nowSeconds = TIMEOUT_SECONDS;
    /** The number of flushes and sends that remain before a crash. */
    private int untilCrash = Integer.MAX_VALUE;
    /** The pre-vote that the node began when it started. Its messages are lost, and it is not reported. */
    private CandidateState initialPreVote;
    /** The timer that repeats the TimeoutNow request of a leadership transfer, or null. */
    private Runnable transferTimer;
    private boolean isTransferStep;
    /** The message that the node is handling. */
    private Network.Packet received;
    /**
     * The number of reads in this term, and the number in the request that the node is handling. The
     * adapter counts them itself, so MicroRaft's own sequence numbers are checked against them.
     */
    private int readRound, receivedReadRound;
    /** The commitIndex at the start of the latest read, or 0 once the node has served that read. */
    private long readIndex;
    /** The reads that have begun or been answered in this step. */
    private final List<Object> begun = new ArrayList<>(), served = new ArrayList<>(), refused = new ArrayList<>();
    /** The commands whose futures have completed in this step. */
    private final List<Object> succeeded = new ArrayList<>(), failed = new ArrayList<>(), unknown = new ArrayList<>();

    Server(String name, List<String> servers, List<String> initialVoters, Network network) {
        this.id = new Network.Id(name);
        this.servers = Network.ids(servers);
        this.initialVoters = Network.ids(initialVoters);
        this.network = network;
        restart();
    }

    /** Returns the response to an event. */
    Map<String, Object> handle(Adapter.Event event) {
        List.of(sent, begun, served, refused, succeeded, failed, unknown).forEach(List::clear);
        var before = variables();
        if (event.crash() != null) untilCrash = event.crash();
        boolean isHandled = event.message() != null ? receive(event.message()) : act(event.action(), event.args());
        if (event.meanwhile() != null) isHandled |= receive(event.meanwhile());
        if (event.crash() != null) restart();
        else if (!isHandled && sent.isEmpty() && variables().equals(before))
            return event.message() != null ? fields("lost", "the node ignored the message") : fields("refused", "the node did nothing");
        var state = variables();
        state.put("log", encoder.tail(1).get("entries"));
        var response = fields("state", state, "sent", sent);
        if (begun.size() + served.size() + refused.size() > 0)
            response.put("reads", fields("begun", begun, "served", served, "refused", refused));
        if (succeeded.size() + failed.size() + unknown.size() > 0)
            response.put("results", fields("succeeded", succeeded, "failed", failed, "unknown", unknown));
        // A node restores its state machine only when it starts.
        if (node.getStatus() != RaftNodeStatus.INITIAL)
            response.putAll(fields("digest", Integer.toHexString(machine.digest), "executed", machine.executed));
        return response;
    }

    boolean isTerminated() {
        return node.getStatus() == RaftNodeStatus.TERMINATED;
    }

    void stopRecording() {
        isRecorded = false;
        closeRecorder();
    }

    private void closeRecorder() {
        if (node != null && node.getExecutor() instanceof MicroRaftRecorder recorder) recorder.stop();
    }

    private Map<String, Object> variables() {
        var variables = encoder.variables();
        if (isInInitialPreVote()) variables.put("role", "Follower");
        variables.putAll(fields("snapshot", encoder.snapshot(), "readIndex", readIndex));
        return variables;
    }

    private boolean isInInitialPreVote() {
        return initialPreVote != null && node.state().preCandidateState() == initialPreVote;
    }

    private void restart() {
        closeRecorder();
        untilCrash = Integer.MAX_VALUE;
        machine = new Machine();
        InstantSource clock = () -> Instant.ofEpochSecond(nowSeconds);
        var builder = RaftNode.newBuilder().setGroupId("group").setConfig(CONFIG).setStore(disk)
                .setStateMachine(machine).setClock(clock.withZone(ZoneOffset.UTC));
        var restored = disk.recover();
        if (restored == null) builder.setLocalEndpoint(id).setInitialGroupMembers(initialVoters);
        else builder.setRestoredState(restored);
        node = (RaftNodeImpl) (isRecorded ? MicroRaftRecorder.build(builder, this, this, servers, Machine::format)
                : builder.setExecutor(this).setTransport(this).build());
        encoder = new MicroRaftEncoder(node, Machine::format);
        keepOneCompactedEntry();
        // A node that has always been alone elects itself when it starts, so it starts at its first timeout.
        if (!initialVoters.equals(List.of(id)) || disk.hasMembershipChange()) node.start();
        int sentBefore = sent.size();
        runTasks();
        sent.subList(sentBefore, sent.size()).clear();
        initialPreVote = node.state().preCandidateState();
    }

    /**
     * Makes the node keep as few entries after a snapshot as it does with a short snapshot interval.
     * Configuring such an interval would also make it take snapshots in the middle of other steps.
     */
    private void keepOneCompactedEntry() {
        try {
            var field = RaftNodeImpl.class.getDeclaredField("maxLogEntryCountToKeepAfterSnapshot");
            field.setAccessible(true);
            field.setInt(node, 1);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("this adapter requires MicroRaft 0.9", error);
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) tasks.remove().run();
        if (node.state().leaderState() == null) readIndex = readRound = 0;
        // In the specification, a server without a leader has no leader contact that could expire.
        if (node.getLeaderEndpoint() == null) nowSeconds += TIMEOUT_SECONDS;
    }

    private void run(Runnable task) {
        node.getExecutor().execute(task);
        runTasks();
    }

    /** Delivers a message. Returns true if it is a step even without a visible effect. */
    private boolean receive(JsonObject delivered) {
        received = network.get(delivered);
        receivedReadRound = delivered.has("readRound") ? delivered.get("readRound").getAsInt() : 0;
        RaftMessage message = received.message();
        boolean isRunning = node.getStatus() != RaftNodeStatus.INITIAL && !isTerminated();
        if (!isRunning || message instanceof PreVoteResponse && isInInitialPreVote()) return false;
        node.handle(message);
        runTasks();
        if (message instanceof InstallSnapshotRequest) return true;
        if (message instanceof TriggerLeaderElectionRequest) return message.getTerm() < node.state().term();
        // MicroRaft drops responses from non-members, and most responses with a higher term.
        return node.state().isKnownMember(message.getSender())
                && (message instanceof PreVoteResponse || message.getTerm() <= node.state().term());
    }

    /** Gives the node an input other than a message. Returns true if it is a step even without a visible effect. */
    private boolean act(String action, Map<String, String> args) {
        switch (action) {
            case "Restart" -> {
                restart();
                return true;
            }
            case "LeaderContactLapsed" -> {
                nowSeconds += TIMEOUT_SECONDS;
                return true;
            }
            case "AppendEntries", "InstallSnapshot" -> {
                return sendHeartbeats();
            }
            case "BeginReadRound" -> {
                return read();
            }
            case "QuorumContactLapsed" -> {
                nowSeconds += TIMEOUT_SECONDS;
                run(node::demoteToFollowerIfQuorumHeartbeatTimeoutElapsed);
            }
            case "BecomePreCandidate" -> timeOut();
            case "ClientRequest" -> replicate(args.get("v"));
            case "TakeSnapshot" -> node.takeSnapshot();
            case "AddServer" -> change(args.get("j"), ADD_OR_PROMOTE_TO_FOLLOWER);
            case "AddLearner" -> change(args.get("j"), ADD_LEARNER);
            case "RemoveServer", "RemoveLearner" -> change(args.get("j"), REMOVE_MEMBER);
            case "TransferLeadership" -> transfer(() -> node.transferLeadership(new Network.Id(args.get("j"))));
            case "AbortTransfer" -> run(() -> node.state().completeLeadershipTransfer(new TimeoutException()));
            default -> throw new IllegalArgumentException("unsupported action: " + action);
        }
        runTasks();
        return false;
    }

    /** Lets the heartbeat timeout pass, and runs the task that MicroRaft schedules in the node's role. */
    private void timeOut() {
        nowSeconds += TIMEOUT_SECONDS;
        if (node.getStatus() == RaftNodeStatus.INITIAL) node.start();
        else if (node.state().candidateState() != null) run(new LeaderElectionTimeoutTask(node));
        else if (node.state().preCandidateState() != null) run(new PreVoteTimeoutTask(node, node.state().term()));
        else run(new HeartbeatTask(node));
    }

    /** Ends every request backoff, and fires the timers of a leader. Returns false on any other node. */
    private boolean sendHeartbeats() {
        var leader = node.state().leaderState();
        if (leader == null) return false;
        leader.getFollowerStates().values().forEach(FollowerState::resetRequestBackoff);
        run(new HeartbeatTask(node));
        if (node.state().leadershipTransferState() != null) transfer(transferTimer);
        return true;
    }

    /** Runs a step of a leadership transfer, and keeps the timer that it schedules. */
    private void transfer(Runnable step) {
        isTransferStep = true;
        step.run();
        runTasks();
        isTransferStep = false;
    }

    /** Submits a command. Only the exceptions that invite a retry are definite, unlike IndeterminateStateException. */
    private void replicate(String command) {
        node.replicate(command).whenComplete((result, error) -> {
            // A node that has crashed earlier in this step tells its client nothing.
            if (untilCrash <= 0) return;
            if (error == null) succeeded.add(fields("command", command, "value", result.getResult()));
            else if (error instanceof NotLeaderException || error instanceof CannotReplicateException) failed.add(command);
            else unknown.add(command);
        });
    }

    private void change(String member, MembershipChangeMode mode) {
        node.changeMembership(new Network.Id(member), mode, node.getCommittedMembers().getLogIndex());
    }

    /**
     * Starts a linearizable query, and returns true if the node accepts it. As in the specification,
     * each query starts a round, although MicroRaft queues it while an earlier one is pending.
     */
    private boolean read() {
        long earlierIndex = readIndex;
        int round = ++readRound;
        String name = node.state().term() + "." + round;
        readIndex = node.state().commitIndex();
        var result = node.query(Machine.Operation.READ, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty());
        result.whenComplete((response, error) -> {
            if (error != null) refused.add(name);
            else served.add(fields("id", name, "value", response.getResult()));
            if (error == null && round == readRound) readIndex = 0;
        });
        runTasks();
        if (!result.isCompletedExceptionally()) return begun.add(name);
        refused.remove(name);
        readRound = Math.max(0, readRound - 1);
        readIndex = earlierIndex;
        return false;
    }

    /** Counts a flush or a send. Returns false if the server has crashed before it. */
    private boolean survives() {
        return untilCrash-- > 0;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void submit(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        // The only other timer of such a step is the request backoff, which is in milliseconds.
        if (isTransferStep && unit == TimeUnit.SECONDS) transferTimer = task;
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        // A follower fetches all chunks of a snapshot in the step in which the leader announces it.
        if (message instanceof InstallSnapshotResponse request) {
            node.handle(received.chunk(request.getRequestedSnapshotChunkIndex()));
            return;
        }
        if (!survives()) return;
        var encoded = encoder.message(message, target);
        if (message instanceof AppendEntriesRequest) encoded.put("readRound", readRound);
        if (encoded.get("type").equals("AppendEntriesResponse"))
            encoded.put("readRound", received.message().getTerm() == message.getTerm() ? receivedReadRound : 0);
        encoded.put("note", network.add(new Network.Packet(message, node.state().log().snapshotEntry())));
        sent.add(encoded);
    }

    @Override
    public boolean isReachable(RaftEndpoint target) {
        return true;
    }
}
