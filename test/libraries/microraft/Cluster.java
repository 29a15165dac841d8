import io.microraft.*;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.time.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import rafttrace.MicroRaftRecorder;

/**
 * Runs a MicroRaft cluster on a single thread in virtual time.
 *
 * <p>Usage: {@code Cluster SEED STEPS SERVERS [OPTION,...]}
 *
 * <p>Messages are dropped, duplicated, and delayed, and servers are partitioned and restarted. A
 * step is one task on a server's executor. The seed determines the entire run.
 */
final class Cluster {
    private static final String NEW_TERM = "new term";

    record Id(String getId) implements RaftEndpoint {}

    private record Event(long time, long sequence, Runnable action) {}

    private final PriorityQueue<Event> eventQueue =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::sequence));
    private final Map<RaftEndpoint, Server> servers = new HashMap<>();
    private final Random random;
    private final List<String> options;
    private final List<RaftEndpoint> ids;
    /** The servers that have been removed. MicroRaft does not support adding them back. */
    private final Set<RaftEndpoint> removed = new HashSet<>();
    private RaftEndpoint partitioned;
    private long nowMillis = 1_000_000, events, steps;

    private Cluster(long seed, int size, List<String> options) {
        this.random = new Random(seed);
        this.options = options;
        ids = IntStream.rangeClosed(1, size).<RaftEndpoint>mapToObj(k -> new Id("s" + k)).toList();
        ids.forEach(id -> servers.put(id, new Server(id, new Disk())));
        injectEvent();
    }

    public static void main(String[] args) {
        List<String> options = args.length > 3 ? List.of(args[3].split(",")) : List.of();
        Cluster cluster = new Cluster(Long.parseLong(args[0]), Integer.parseInt(args[2]), options);
        for (long steps = Long.parseLong(args[1]); cluster.steps < steps; ) {
            Event next = cluster.eventQueue.remove();
            cluster.nowMillis = next.time();
            next.action().run();
        }
    }

    static String formatOperation(Object command) {
        return command == NEW_TERM ? null : (String) command;
    }

    private void after(long millis, Runnable action) {
        eventQueue.add(new Event(nowMillis + millis, events++, action));
    }

    private RaftEndpoint randomId() {
        return ids.get(random.nextInt(ids.size()));
    }

    /** Injects a random fault, client request, or operator request, and schedules the next one. */
    private void injectEvent() {
        after(random.nextInt(200), this::injectEvent);
        RaftEndpoint id = randomId();
        Server server = servers.get(id);
        int chance = random.nextInt(100);
        if (chance < 2) servers.put(id, new Server(id, server.disk));
        else if (chance < 4) partitioned = random.nextBoolean() ? id : null;
        else if (!id.equals(server.node.getTerm().getLeaderEndpoint())) return;
        else if (chance < 8 && options.contains("LeadershipTransfer")) server.node.transferLeadership(randomId());
        else if (chance < 20 && options.contains("SingleServerChanges")) change(server.node, randomId());
        else server.node.replicate("x" + events);
    }

    /**
     * Requests a membership change that keeps the number of voters at two or three. With four
     * voters, MicroRaft commits an entry once two of them have it, which is not a majority.
     */
    private void change(RaftNode leader, RaftEndpoint member) {
        var group = leader.getCommittedMembers();
        boolean isVoter = group.getVotingMembers().contains(member), isFull = group.getVotingMembers().size() == 3;
        if (isVoter ? !isFull : removed.contains(member)) return;
        if (isVoter) removed.add(member);
        var addMode = isFull ? MembershipChangeMode.ADD_LEARNER : MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
        leader.changeMembership(member, isVoter ? MembershipChangeMode.REMOVE_MEMBER : addMode, group.getLogIndex());
    }

    /** One incarnation of a server. Its pending tasks are dropped when a restart replaces it. */
    private final class Server implements RaftNodeExecutor, Transport {
        final RaftEndpoint id;
        final Disk disk;
        final RaftNode node;

        Server(RaftEndpoint id, Disk disk) {
            this.id = id;
            this.disk = disk;
            var config = RaftConfig.newBuilder().setLeaderElectionTimeoutMillis(300).setLeaderHeartbeatPeriodSecs(1)
                    .setLeaderHeartbeatTimeoutSecs(2).setAppendEntriesRequestBatchSize(3);
            if (options.contains("Compaction")) config.setCommitCountToTakeSnapshot(20);
            InstantSource time = () -> Instant.ofEpochMilli(nowMillis);
            var builder = RaftNode.newBuilder().setGroupId("group").setConfig(config.build()).setStore(disk)
                    .setStateMachine(new Stateless()).setRandom(random).setClock(time.withZone(ZoneOffset.UTC));
            var restored = disk.recover();
            var initialVoters = options.contains("SingleServerChanges") ? ids.subList(0, 3) : ids;
            if (restored == null) builder.setLocalEndpoint(id).setInitialGroupMembers(initialVoters);
            else builder.setRestoredState(restored);
            node = MicroRaftRecorder.build(builder, this, this, ids, Cluster::formatOperation);
            node.start();
        }

        public void execute(Runnable task) {
            submit(task);
        }

        /**
         * Queues a task with a fixed delay, which preserves order but allows a crash between tasks.
         */
        public void submit(Runnable task) {
            schedule(task, 10, TimeUnit.MILLISECONDS);
        }

        public void schedule(Runnable task, long delay, TimeUnit unit) {
            after(unit.toMillis(delay), () -> {
                if (servers.get(id) != this) return;
                steps++;
                task.run();
            });
        }

        public void send(RaftEndpoint target, RaftMessage message) {
            int chance = random.nextInt(100);
            if (chance < 5 || !isReachable(target)) return;
            Runnable arrive = () -> servers.get(target).node.handle(message);
            after(random.nextInt(chance < 10 ? 3000 : 30), arrive);
            if (chance >= 95) after(random.nextInt(3000), arrive);
        }

        public boolean isReachable(RaftEndpoint target) {
            return !id.equals(partitioned) && !target.equals(partitioned);
        }
    }

    static final class Stateless implements StateMachine {
        public Object runOperation(long index, Object command) {
            return command;
        }

        public void takeSnapshot(long index, Consumer<Object> chunks) {
            chunks.accept(index);
        }

        public void installSnapshot(long index, List<Object> chunks) {}

        public Object getNewTermOperation() {
            return NEW_TERM;
        }
    }
}
