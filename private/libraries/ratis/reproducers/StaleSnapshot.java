import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** A follower rejects a deposed leader's snapshot, but adopts the configuration in the request. */
public final class StaleSnapshot {
    public static void main(String[] args) {
        Group.run(args[0], List.of("A", "B", "C"), () -> {
            Group.elect("A");
            Group.write("A", "x=0");
            Group.awaitLog("A", "B", "C");
            Group.connectOnly("A", "B");
            Group.elect("A"); // A new term starts a new segment, so that the first one can be purged.
            Group.write("A", "x=1");
            Group.compact("A");
            Group.elect("A"); // The restart discards a request with entries, which A would retry forever.
            AtomicReference<InstallSnapshotRequestProto> delayed = new AtomicReference<>();
            Group.network = (from, to, request) -> {
                if (!(request instanceof InstallSnapshotRequestProto snapshot)) return true;
                delayed.set(snapshot);
                return false;
            };
            Group.await(() -> delayed.get() != null);
            System.out.println("A sends C a snapshot, which is delayed");

            Group.connectOnly("B", "C");
            Group.elect("B");
            Group.write("B", "x=2");
            Group.setPeers("B", "B").get();
            System.out.println("B changes the peers to {B}");
            Group.connectOnly("A", "C");
            Group.write("B", "x=3");

            var reply = Group.server("C").installSnapshot(delayed.get());
            System.out.println("C responds to the snapshot with " + reply.getResult());
            if (!Group.campaign("C")) return false;
            Group.write("C", "x=4");
            System.out.println("B has applied " + Group.applied("B") + ", and C has applied " + Group.applied("C"));
            return !Group.applied("C").contains("x=3");
        });
    }
}
