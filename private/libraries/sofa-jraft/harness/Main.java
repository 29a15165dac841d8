package harness;

import static harness.Simulation.random;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs five sofa-jraft nodes under random requests and faults, and writes their trace to RAFT_TRACE.
 *
 * <p>Usage: {@code Main SEED LINES SNAPSHOT_DIRECTORY}. As a negative control, {@code -DforgetVotes=true}
 * makes the storage lose its vote in every restart, which {@code check} must report.
 */
public final class Main {
    private static final List<String> IDS = List.of("s1", "s2", "s3", "s4", "s5");
    /** A node with priority 0 never starts an election. */
    private static final List<Integer> PRIORITIES = List.of(0, 60, 80, 80, 100, 100);

    private final Network network = new Network();
    private final List<String> initialVoters = IDS.subList(0, 3 + random.nextInt(3));
    private final int maxEntriesPerRequest = pick(List.of(1, 3, 1024));
    /** False in half of the runs, so that a failing read cannot hide the other failures of every run. */
    private final boolean hasReads = random.nextBoolean();
    private final ReadOnlyOption readOption = pick(List.of(ReadOnlyOption.values()));
    /** True in a fifth of the runs. A power failure loses a step's line, so {@code check} can conclude less. */
    private final boolean hasPowerFailures = random.nextInt(5) == 0;

    private final Trace trace;
    private int requestCount;

    private Main(long seed) {
        trace = new Trace(IDS, initialVoters, seed, hasPowerFailures);
    }

    public static void main(String[] args) throws Exception {
        Simulation.install();
        long seed = Long.parseLong(args[0]);
        // The first values from nearby seeds are alike unless the seed is scrambled.
        random.setSeed(seed * 0x9E3779B97F4A7C15L);
        new Main(seed).run(Integer.parseInt(args[1]), Path.of(args[2]));
    }

    private void run(int lines, Path snapshots) {
        if (random.nextInt(3) == 0) for (String id : IDS) Server.priorities.put(id, pick(PRIORITIES));
        for (String id : IDS) start(id, new Disk(snapshots.resolve(id)));
        repeat(300, this::request);
        repeat(2500, this::fault);
        while (trace.length() < lines) Simulation.runNextEvent();
    }

    /** Runs a task forever, at random intervals below the given number of milliseconds. */
    private static void repeat(int maxIntervalMs, Runnable task) {
        Simulation.schedule(null, random.nextInt(maxIntervalMs), () -> {
            task.run();
            repeat(maxIntervalMs, task);
        });
    }

    private void start(String id, Disk disk) {
        if (Boolean.getBoolean("forgetVotes")) disk.forgetVote();
        Server server = new Server(id, network, disk, trace);
        network.servers.put(id, server);
        List<String> voters = initialVoters.contains(id) ? initialVoters : List.of();
        server.start(new Configuration(voters.stream().map(Server::peer).toList()), maxEntriesPerRequest);
    }

    private static <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a server that satisfies the condition, or any server if none does. */
    private Server prefer(Predicate<Server> condition) {
        List<Server> all = List.copyOf(network.servers.values());
        List<Server> preferred = all.stream().filter(condition).toList();
        return pick(preferred.isEmpty() ? all : preferred);
    }

    private Server anyServer() {
        return network.servers.get(pick(IDS));
    }

    private Server leader() {
        return prefer(server -> server.isUp() && server.node.isLeader());
    }

    private void request() {
        Server leader = leader();
        int number = ++requestCount;
        switch (random.nextInt(hasReads ? 20 : 15)) {
            case 0 -> leader.step(null, () -> changeVoters(leader));
            case 1 -> leader.step(null, () -> changeLearners(leader));
            case 2 -> leader.transferLeadership(pick(IDS));
            case 3, 4, 5 -> {
                Server server = random.nextBoolean() ? leader : anyServer();
                server.step(null, () -> server.node.snapshot(null));
            }
            case 15, 16, 17 -> leader.read(readOption, number);
            case 18, 19 -> anyServer().read(readOption, number);
            default -> leader.step(null, () -> leader.node.apply(new Task(command("x" + number), null)));
        }
    }

    private static ByteBuffer command(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    /** Asks for any nonempty set of voters. The library rejects a change that makes a learner a voter. */
    private static void changeVoters(Server leader) {
        Configuration current = leader.node.getCurrentConf();
        List<PeerId> peers = new ArrayList<>(IDS.stream().map(Server::peer).toList());
        peers.removeAll(current.getLearners());
        Collections.shuffle(peers, random);
        int size = 1 + Math.max(random.nextInt(peers.size()), random.nextInt(peers.size()));
        // The library compares lists, so it would take the same voters in another order for a change.
        peers.subList(0, size).sort(Comparator.comparing(PeerId::getIp));
        leader.node.changePeers(new Configuration(peers.subList(0, size), current.getLearners()), null);
    }

    private static void changeLearners(Server leader) {
        Configuration current = leader.node.getCurrentConf();
        PeerId peer = Server.peer(pick(IDS));
        if (current.isEmpty() || current.contains(peer)) return;
        if (current.getLearners().contains(peer)) leader.node.removeLearners(List.of(peer), null);
        else leader.node.addLearners(List.of(peer), null);
    }

    private void fault() {
        for (Server server : List.copyOf(network.servers.values()))
            if (!server.isUp() && random.nextInt(4) > 0) start(server.id, server.disk);
        Server victim = random.nextBoolean() ? leader() : anyServer();
        switch (random.nextInt(10)) {
            case 0 -> partition(List.of(victim.id));
            case 1 -> partition(List.of(victim.id, pick(IDS)));
            case 2 -> network.cut(victim.id, pick(IDS));
            case 3 -> victim.crash();
            case 4 -> {
                victim.crash();
                start(victim.id, victim.disk);
            }
            case 5 -> {
                if (hasPowerFailures) victim.disk.losePowerAfter(random.nextInt(4));
            }
            default -> network.heal();
        }
    }

    private void partition(List<String> side) {
        network.heal();
        for (String inside : side)
            for (String outside : IDS) {
                if (side.contains(outside)) continue;
                network.cut(inside, outside);
                network.cut(outside, inside);
            }
    }
}
