import com.google.gson.JsonObject;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;

/** Keeps the messages of a run. The {@code note} of a message is its index here. */
final class Network {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    record Id(String getId) implements RaftEndpoint {}

    /** A message, and the snapshot that its sender had at the time. */
    record Packet(RaftMessage message, SnapshotEntry snapshot) {
        /** Returns the leader's response to a request for a chunk of the snapshot that this packet announces. */
        RaftMessage chunk(int index) {
            var m = (InstallSnapshotRequest) message;
            return MODELS.createInstallSnapshotRequestBuilder().setGroupId(m.getGroupId()).setSender(m.getSender())
                    .setTerm(m.getTerm()).setSenderLeader(true).setSnapshotTerm(m.getSnapshotTerm())
                    .setSnapshotIndex(m.getSnapshotIndex()).setTotalSnapshotChunkCount(m.getTotalSnapshotChunkCount())
                    .setSnapshotChunk((SnapshotChunk) ((List<?>) snapshot.getOperation()).get(index))
                    .setSnapshottedMembers(List.of()).setGroupMembersView(m.getGroupMembersView())
                    .setQuerySequenceNumber(m.getQuerySequenceNumber())
                    .setFlowControlSequenceNumber(m.getFlowControlSequenceNumber()).build();
        }
    }

    private final List<Packet> packets = new ArrayList<>();

    static List<RaftEndpoint> ids(List<String> names) {
        return names.stream().<RaftEndpoint>map(Id::new).toList();
    }

    /** Stores a packet and returns its note. */
    int add(Packet packet) {
        packets.add(packet);
        return packets.size() - 1;
    }

    /** Returns the packet for a delivered message, without any entries that the fuzzer has removed. */
    Packet get(JsonObject delivered) {
        Packet packet = packets.get(delivered.get("note").getAsInt());
        if (!(packet.message() instanceof AppendEntriesRequest m)) return packet;
        var shortened = MODELS.createAppendEntriesRequestBuilder().setGroupId(m.getGroupId()).setSender(m.getSender())
                .setTerm(m.getTerm()).setPreviousLogTerm(m.getPreviousLogTerm()).setPreviousLogIndex(m.getPreviousLogIndex())
                .setLogEntries(m.getLogEntries().subList(0, delivered.getAsJsonArray("entries").size()))
                .setCommitIndex(m.getCommitIndex()).setQuerySequenceNumber(m.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(m.getFlowControlSequenceNumber()).build();
        return new Packet(shortened, packet.snapshot());
    }
}
