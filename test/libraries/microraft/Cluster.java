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
 * Runs servers of MicroRaft in one thread and in virtual time: {@code Cluster SEED STEPS SERVERS [OPTION,...]}. Messages
 * are lost, repeated and late, servers are cut off and crash. A step is a task of a server; the seed decides them all.
 */
final class Cluster {
    private static final String NEW_TERM = "new term";

    record Id(String getId) implements RaftEndpoint {}

    private record Event(long time, long number, Runnable happen) {}

    private final PriorityQueue<Event> agenda =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
    private final Map<RaftEndpoint, Server> servers = new HashMap<>();
    private final Random random;
    private final List<String> options;
    private final List<RaftEndpoint> ids;
    /** The library does not take back a server that has left. */
    private final Set<RaftEndpoint> removed = new HashSet<>();
    private RaftEndpoint cutOff;
    private long now = 1_000_000, events, steps;

    private Cluster(long seed, int size, List<String> options) {
        this.random = new Random(seed);
        this.options = options;
        ids = IntStream.rangeClosed(1, size).<RaftEndpoint>mapToObj(k -> new Id("s" + k)).toList();
        ids.forEach(id -> servers.put(id, new Server(id, new Disk())));
        disturb();
    }

    public static void main(String[] args) {
        List<String> options = args.length > 3 ? List.of(args[3].split(",")) : List.of();
        Cluster cluster = new Cluster(Long.parseLong(args[0]), Integer.parseInt(args[2]), options);
        for (long steps = Long.parseLong(args[1]); cluster.steps < steps; ) {
            Event next = cluster.agenda.remove();
            cluster.now = next.time();
            next.happen().run();
        }
    }

    static String text(Object command) {
        return command == NEW_TERM ? null : (String) command;
    }

    private void after(long millis, Runnable happen) {
        agenda.add(new Event(now + millis, events++, happen));
    }

    private RaftEndpoint any() {
        return ids.get(random.nextInt(ids.size()));
    }

    /** What clients, operators and bad luck do. */
    private void disturb() {
        after(random.nextInt(200), this::disturb);
        RaftEndpoint id = any();
        Server server = servers.get(id);
        int luck = random.nextInt(100);
        if (luck < 2) servers.put(id, new Server(id, server.disk));
        else if (luck < 4) cutOff = random.nextBoolean() ? id : null;
        else if (!id.equals(server.node.getTerm().getLeaderEndpoint())) return;
        else if (luck < 8 && options.contains("LeadershipTransfer")) server.node.transferLeadership(any());
        else if (luck < 20 && options.contains("SingleServerChanges")) change(server.node, any());
        else server.node.replicate("x" + events);
    }

    /** Two or three vote: of four the library lets two commit, which is not the paper's quorum. */
    private void change(RaftNode leader, RaftEndpoint whom) {
        var group = leader.getCommittedMembers();
        boolean votes = group.getVotingMembers().contains(whom), isFull = group.getVotingMembers().size() == 3;
        if (votes ? !isFull : removed.contains(whom)) return;
        if (votes) removed.add(whom);
        var joins = isFull ? MembershipChangeMode.ADD_LEARNER : MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
        leader.changeMembership(whom, votes ? MembershipChangeMode.REMOVE_MEMBER : joins, group.getLogIndex());
    }

    /** One life of a server: its tasks end when another has taken its place. */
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
            InstantSource time = () -> Instant.ofEpochMilli(now);
            var builder = RaftNode.newBuilder().setGroupId("group").setConfig(config.build()).setStore(disk)
                    .setStateMachine(new Stateless()).setRandom(random).setClock(time.withZone(ZoneOffset.UTC));
            var found = disk.recover();
            var founders = options.contains("SingleServerChanges") ? ids.subList(0, 3) : ids;
            if (found == null) builder.setLocalEndpoint(id).setInitialGroupMembers(founders);
            else builder.setRestoredState(found);
            node = MicroRaftRecorder.build(builder, this, this, ids, Cluster::text);
            node.start();
        }

        public void execute(Runnable task) {
            submit(task);
        }

        /** Tasks keep their order, and wait a little: a crash may come between two of them. */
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
            int luck = random.nextInt(100);
            if (luck < 5 || !isReachable(target)) return;
            Runnable arrive = () -> servers.get(target).node.handle(message);
            after(random.nextInt(luck < 10 ? 3000 : 30), arrive);
            if (luck >= 95) after(random.nextInt(3000), arrive);
        }

        public boolean isReachable(RaftEndpoint target) {
            return !id.equals(cutOff) && !target.equals(cutOff);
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
