import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a Raft group on one thread in virtual time, so that every run is the same. It uses only
 * MicroRaft's public API. Nodes have the default configuration unless the program changes it.
 */
final class Group {
    record Id(String getId) implements RaftEndpoint {
        @Override
        public String toString() {
            return getId;
        }
    }

    interface Links {
        boolean deliver(Id from, Id to, RaftMessage message);
    }

    interface NodeFactory {
        RaftNode build(RaftNode.RaftNodeBuilder builder, RaftNodeExecutor executor, Transport transport);
    }

    private record Task(long time, long sequence, Runnable action) {}

    static final Id A = new Id("A"), B = new Id("B"), C = new Id("C"), D = new Id("D");

    /** Decides which messages arrive. All others are lost. */
    Links links = (from, to, message) -> true;
    RaftConfig config = RaftConfig.DEFAULT_RAFT_CONFIG;
    NodeFactory factory = (builder, executor, transport) -> builder.setExecutor(executor).setTransport(transport).build();
    final Map<Id, Disk> disks = new HashMap<>();

    private final List<Id> members;
    private final Map<Id, Member> running = new HashMap<>();
    private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::time).thenComparingLong(Task::sequence));
    private long nowMillis = 1_000_000, sequence;

    Group(Id... members) {
        this.members = List.of(members);
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(2);
        });
    }

    /** Starts a member from its disk. Its previous node, if any, crashes. */
    void start(Id id) {
        var member = new Member(id);
        InstantSource clock = () -> Instant.ofEpochMilli(nowMillis);
        var builder = RaftNode.newBuilder().setGroupId("group").setConfig(config)
                .setStateMachine(member).setStore(disk(id)).setRandom(new Random(id.hashCode())).setClock(clock.withZone(ZoneOffset.UTC));
        var restored = disk(id).recover();
        if (restored == null) builder.setLocalEndpoint(id).setInitialGroupMembers(List.<RaftEndpoint>copyOf(members));
        else builder.setRestoredState(restored);
        member.node = factory.build(builder, member, member);
        running.put(id, member);
        member.node.start();
    }

    /** Starts all members, elects the given one, and commits one operation. */
    void startWithLeader(Id leader) {
        links = (from, to, message) -> from == leader || !(message instanceof PreVoteRequest);
        members.forEach(this::start);
        require(awaitLeader(leader) && write(leader, "first"));
        settle();
    }

    Disk disk(Id id) {
        return disks.computeIfAbsent(id, key -> new Disk(() -> true));
    }

    RaftNode node(Id id) {
        return running.get(id).node;
    }

    int term(Id id) {
        return node(id).getTerm().getTerm();
    }

    boolean isLeader(Id id) {
        return id.equals(node(id).getTerm().getLeaderEndpoint());
    }

    /** Runs the group until the condition holds. Returns false if it does not hold within a minute. */
    boolean await(BooleanSupplier condition) {
        for (long deadline = nowMillis + 60_000; !condition.getAsBoolean(); ) {
            if (nowMillis > deadline) return false;
            Task next = tasks.remove();
            nowMillis = next.time();
            next.action().run();
        }
        return true;
    }

    /** Runs the group for a minute. */
    void settle() {
        await(() -> false);
    }

    /** Runs the group for the time between two heartbeats. */
    void runHeartbeatPeriod() {
        long end = nowMillis + 1000 * config.getLeaderHeartbeatPeriodSecs();
        await(() -> nowMillis >= end);
    }

    /** Waits for a node to become leader. Returns false if it does not. */
    boolean awaitLeader(Id id) {
        if (!await(() -> isLeader(id))) return false;
        System.out.println(id + " is the leader of term " + term(id));
        return true;
    }

    /** Replicates an operation. Returns true as soon as the leader acknowledges it, or false if it does not. */
    boolean write(Id leader, String operation) {
        CompletableFuture<Ordered<Object>> result = node(leader).replicate(operation);
        if (!await(result::isDone) || result.isCompletedExceptionally()) return false;
        System.out.println(leader + " acknowledges " + operation + " at commit index " + result.join().getCommitIndex());
        return true;
    }

    /** Requests a membership change, and runs the group for a minute. */
    void change(Id leader, Id member, MembershipChangeMode mode) {
        node(leader).changeMembership(member, mode, node(leader).getCommittedMembers().getLogIndex());
        settle();
        require(node(leader).getEffectiveMembers().getMembers().contains(member) != (mode == MembershipChangeMode.REMOVE_MEMBER));
    }

    /** Runs the group until a call has completed, and returns its result. */
    <T> T result(CompletableFuture<Ordered<T>> call) {
        require(await(call::isDone));
        return call.join().getResult();
    }

    /** Prints the outcome, and ends the program with exit code 1 if the bug occurred, and otherwise with 0. */
    static void end(boolean isReproduced, String outcome) {
        System.out.println((isReproduced ? "REPRODUCED: " : "") + outcome);
        System.exit(isReproduced ? 1 : 0);
    }

    /** Ends the program with exit code 1 if the leader has not run an acknowledged operation, and otherwise with 0. */
    void exitIfLost(Id leader, String operation) {
        for (Id id : members) System.out.println(id + " has run " + running.get(id).operations);
        endUnless(!running.get(leader).operations.contains(operation), leader + " has run " + operation);
        end(true, operation + " was acknowledged, but leader " + leader + " has never run it");
    }

    /** Ends the program with exit code 0 if a step that leads to the loss did not happen. */
    static void endUnless(boolean happened, String otherwise) {
        if (!happened) end(false, "No write was lost: " + otherwise);
    }

    /** Ends the program with exit code 2 if a step that any Raft allows did not happen. */
    static void require(boolean happened) {
        if (!happened) throw new IllegalStateException("the setup failed");
    }

    private final class Member implements RaftNodeExecutor, Transport, StateMachine {
        private static final String NEW_TERM = "new term";

        final Id id;
        final List<Object> operations = new ArrayList<>();
        RaftNode node;

        Member(Id id) {
            this.id = id;
        }

        @Override
        public void execute(Runnable task) {
            submit(task);
        }

        @Override
        public void submit(Runnable task) {
            schedule(task, 1, TimeUnit.MILLISECONDS);
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            tasks.add(new Task(nowMillis + unit.toMillis(delay), sequence++, () -> {
                if (running.get(id) == this) task.run();
            }));
        }

        @Override
        public void send(RaftEndpoint to, RaftMessage message) {
            // The links decide on arrival, so a change also affects the messages in flight.
            tasks.add(new Task(nowMillis + 1, sequence++, () -> {
                if (links.deliver(id, (Id) to, message)) node((Id) to).handle(message);
            }));
        }

        @Override
        public boolean isReachable(RaftEndpoint to) {
            return true;
        }

        @Override
        public Object runOperation(long commitIndex, Object operation) {
            if (!operation.equals(NEW_TERM)) operations.add(operation);
            return operation;
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
            chunks.accept(List.copyOf(operations));
        }

        @Override
        public void installSnapshot(long commitIndex, List<Object> chunks) {
            operations.clear();
            operations.addAll((List<?>) chunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return NEW_TERM;
        }
    }
}
