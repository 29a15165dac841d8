import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;

/** A delayed appendEntries request makes a follower forget a configuration that is still in its log. */
public final class StaleAppend {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C", "D", "E"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            Group.awaitLog("A", "B", "C", "D", "E");
            AtomicReference<AppendEntriesRequestProto> delayed = new AtomicReference<>();
            Group.network = (from, to, request) -> {
                if (!to.equals("C")) return false;
                // The first call with entries fails for A, which retries it.
                return !(request instanceof AppendEntriesRequestProto append
                        && append.getEntriesCount() > 0
                        && delayed.compareAndSet(null, append));
            };
            Group.submit("A", RaftClientRequest.writeRequestType(), "x=2");
            Group.await(() -> delayed.get() != null);
            var change = Group.setPeers("A", "A");
            Group.await(() -> !Group.division("C").getRaftConf().getPreviousPeers().isEmpty()
                    && LongStream.of(Group.division("A").getInfo().getFollowerMatchIndices()).max().orElseThrow()
                            == Group.lastIndex("A"));
            System.out.println(
                    "A retries a delayed request with x=2. C stores x=2, and then the joint entry for a change to {A}");

            Group.connectOnly("A", "B");
            change.get();
            System.out.println("B stores them too, and A completes the change");
            Group.write("A", "x=3");

            Group.connectOnly("C", "D", "E");
            Group.server("C").appendEntries(delayed.get());
            System.out.println("C receives the delayed request");
            if (!Group.campaign("C")) return false;
            Group.write("C", "x=4");
            System.out.println("A has applied " + Group.applied("A") + ", and C has applied " + Group.applied("C"));
            return !Group.applied("C").contains("x=3");
        });
    }
}
