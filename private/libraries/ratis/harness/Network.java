package harness;

import static harness.Scheduler.random;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Loses, duplicates, delays and reorders packets, and can be partitioned. */
final class Network {
    /** The latest process of each server. */
    final Map<String, Server> servers = new TreeMap<>();

    private final Set<List<String>> cutLinks = new HashSet<>();
    private final int faultPercent = List.of(1, 3, 8).get(random.nextInt(3));

    /** Sends a packet. Each copy that arrives calls {@code deliver} with the recipient. */
    void send(String source, String dest, Consumer<Server> deliver) {
        if (cutLinks.contains(List.of(source, dest)) || isFaulty()) return;
        for (int copies = isFaulty() ? 2 : 1; copies > 0; copies--) {
            int delayMs = 1 + random.nextInt(isFaulty() || copies == 2 ? 500 : 10);
            Scheduler.schedule(MILLISECONDS.toNanos(delayMs), () -> deliver.accept(servers.get(dest)));
        }
    }

    private boolean isFaulty() {
        return random.nextInt(100) < faultPercent;
    }

    /** Cuts one direction of a link. */
    void cut(String source, String dest) {
        cutLinks.add(List.of(source, dest));
    }

    /** Replaces the cuts with a partition between some servers and the rest. */
    void partition(List<String> side) {
        heal();
        for (String inside : side)
            for (String outside : servers.keySet()) {
                if (side.contains(outside)) continue;
                cut(inside, outside);
                cut(outside, inside);
            }
    }

    void heal() {
        cutLinks.clear();
    }
}
