import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/** A deposed leader serves a linearizable read, because an earlier read had the same read index. */
public final class StaleRead {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            System.out.println("a read on A returns " + textOf(read().get()));
            Group.awaitLog("A", "B", "C");
            Group.connectOnly("B", "C");
            System.out.println("A is cut off");
            Group.elect("B");
            Group.write("B", "x=2");

            CompletableFuture<RaftClientReply> second = read();
            if (!Group.holdsWithin(5, second::isDone) || !second.get().isSuccess()) return false;
            System.out.println("a read on A returns " + textOf(second.get()));
            return !textOf(second.get()).contains("x=2");
        });
    }

    private static CompletableFuture<RaftClientReply> read() throws Exception {
        return Group.submit("A", RaftClientRequest.readRequestType(), "x");
    }

    private static String textOf(RaftClientReply reply) {
        return reply.getMessage().getContent().toStringUtf8();
    }
}
