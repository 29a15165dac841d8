import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;

/** A late copy of an appendEntries request makes a follower forget a configuration that is still in its log. */
public final class StaleAppend {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C", "D", "E"), () -> {
            Group.elect("A");
            Group.write("A", "x=1");
            Group.awaitLog("A", "B", "C", "D", "E");
            AtomicReference<AppendEntriesRequestProto> copy = new AtomicReference<>();
            Group.network = (from, to, request) -> {
                if (to.equals("C") && request instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0)
                    copy.compareAndSet(null, append);
                return to.equals("C");
            };
            Group.submit("A", RaftClientRequest.writeRequestType(), "x=2");
            Group.await(() -> copy.get() != null);
            var change = Group.setPeers("A", "A");
            Group.await(() -> !Group.division("C").getRaftConf().getPreviousPeers().isEmpty()
                    && LongStream.of(Group.division("A").getInfo().getFollowerMatchIndices()).max().orElseThrow()
                            == Group.lastIndex("A"));
            System.out.println("C stores x=2, and then the joint entry for a change to {A}");

            Group.connectOnly("A", "B");
            change.get();
            System.out.println("B stores them too, and A completes the change");
            Group.write("A", "x=3");

            Group.connectOnly("C", "D", "E");
            Group.server("C").appendEntries(copy.get());
            System.out.println("C receives a late copy of the request with x=2");
            if (!Group.campaign("C")) return false;
            Group.write("C", "x=4");
            System.out.println("A has applied " + Group.applied("A") + ", and C has applied " + Group.applied("C"));
            return !Group.applied("C").contains("x=3");
        });
    }
}
