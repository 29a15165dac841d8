package harness;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.ElectionPriority;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import com.lmax.disruptor.RingBuffer;
import harness.Network.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;

/**
 * One incarnation of a server, from its start to its crash. A step gives the node one input and then
 * waits until its Disruptor threads are idle, so the recorded state does not depend on thread timing.
 */
final class Server {
    /** The election priority of each server. It is empty in a run without priorities. */
    static final Map<String, Integer> priorities = new HashMap<>();

    final String id;
    final Network network;
    final Disk disk;
    final NodeImpl node;
    /** The packets and the pool tasks that the current step has produced. */
    final Queue<Packet> outbox = new ConcurrentLinkedQueue<>();
    final Queue<Runnable> poolTasks = new ConcurrentLinkedQueue<>();

    private final HashMachine machine = new HashMachine();
    private final Observer observer;
    private boolean isUp = true;

    Server(String id, Network network, Disk disk, Trace trace) {
        this.id = id;
        this.network = network;
        this.disk = disk;
        this.node = new NodeImpl("group", peer(id));
        this.observer = new Observer(id, node, machine, trace);
    }

    static PeerId peer(String id) {
        return new PeerId(id, 1, 0, priorities.getOrDefault(id, ElectionPriority.Disabled));
    }

    boolean isUp() {
        return isUp;
    }

    /** Starts the node from its disk. A server that joins later has an empty initial configuration. */
    void start(Configuration initial, int maxEntriesPerRequest) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(initial);
        options.setFsm(machine);
        options.setServiceFactory(disk);
        options.setSnapshotUri(disk.snapshotDirectory.toString());
        options.setRpcDefaultTimeout(options.getElectionTimeoutMs());
        options.setRpcInstallSnapshotTimeout(options.getElectionTimeoutMs());
        options.getRaftOptions().setMaxEntriesSize(maxEntriesPerRequest);
        options.getRaftOptions().setElectionHeartbeatFactor(3);
        options.getRaftOptions().setDisruptorBufferSize(256);
        options.getRaftOptions().setMaxByteCountPerRpc(4);
        options.getRaftOptions().setSync(false);
        disk.restorePower();
        NodeManager.getInstance().addAddress(peer(id).getEndpoint());
        step(null, () -> {
            if (!node.init(options)) throw new IllegalStateException(id + " cannot start");
            // This thread would serve waiting reads in real time, outside of any step.
            Fields.<ExecutorService>read(node, "readOnlyService", "scheduledExecutorService").shutdownNow();
        });
    }

    void onRecovered() {
        observer.recordStart();
    }

    /** Abandons the node. Unlike a shutdown, this lets it neither write nor send. */
    void crash() {
        isUp = false;
        NodeManager.getInstance().remove(node);
    }

    /** Starts a read. A follower or a learner asks the leader for the index. */
    void read(ReadOnlyOption option, int number) {
        String readId = (option == ReadOnlyOption.ReadOnlyLeaseBased ? "lease" : "r") + number;
        step(null, () -> {
            observer.onReadBegun(readId);
            node.readIndex(option, new byte[0], new ReadIndexClosure(-1) {
                @Override
                public void run(Status status, long index, byte[] context) {
                    if (status.isOk()) observer.onReadServed(readId);
                }
            });
        });
    }

    void transferLeadership(String target) {
        step(null, () -> {
            observer.onTransferRequested(target);
            node.transferLeadershipTo(peer(target));
        });
    }

    /** Handles a request. */
    void handle(Packet packet) {
        Message request = packet.call().request();
        RpcContext context = new ResponseChannel(packet, outbox);
        step(packet, () -> {
            switch (request) {
                case AppendEntriesRequest append -> {
                    Message response = node.handleAppendEntriesRequest(append, new RpcRequestClosure(context));
                    if (response != null) context.sendResponse(response);
                }
                case RequestVoteRequest vote -> new RequestVoteRequestProcessor(null).handleRequest(context, vote);
                case InstallSnapshotRequest snapshot -> new InstallSnapshotRequestProcessor(null).handleRequest(context, snapshot);
                case TimeoutNowRequest timeoutNow -> new TimeoutNowRequestProcessor(null).handleRequest(context, timeoutNow);
                default -> new ReadIndexRequestProcessor(null).handleRequest(context, (ReadIndexRequest) request);
            }
            // A pool task may send the response, which belongs to this step.
            for (awaitIdle(); !poolTasks.isEmpty(); awaitIdle()) poolTasks.remove().run();
        });
    }

    /**
     * Runs and records a step, unless the server is down. If the disk loses power, the server crashes
     * before any of the step's messages leave it, and the step is not recorded.
     *
     * @param received the packet that caused the step, or null
     */
    void step(Packet received, Runnable input) {
        if (!isUp) return;
        Simulation.active = this;
        try {
            input.run();
        } catch (RuntimeException error) {
            if (!disk.hasLostPower()) throw error;
        }
        awaitIdle();
        if (disk.hasLostPower()) crash();
        else if (machine.error != null) throw new IllegalStateException(id + " stopped", machine.error);
        else observer.recordStep(received, List.copyOf(outbox)).forEach(network::send);
        outbox.clear();
        poolTasks.clear();
    }

    /** Waits until the node's four queues have consumed every event, and no new event has arrived. */
    private void awaitIdle() {
        List<RingBuffer<?>> queues = List.of(
                Fields.read(node, "applyQueue"),
                Fields.read(node, "logManager", "diskQueue"),
                Fields.read(node, "fsmCaller", "taskQueue"),
                Fields.read(node, "readOnlyService", "readIndexQueue"));
        // Both sums only grow, and the first is never larger. Reading it first makes equality exact.
        while (queues.stream().mapToLong(RingBuffer::getMinimumGatingSequence).sum()
                != queues.stream().mapToLong(RingBuffer::getCursor).sum()) LockSupport.parkNanos(50_000);
    }

    private record ResponseChannel(Packet request, Queue<Packet> outbox) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            outbox.add(new Packet(request.call(), (Message) response, request.readRound()));
        }

        @Override
        public Connection getConnection() {
            return null;
        }

        @Override
        public String getRemoteAddress() {
            return request.source();
        }
    }
}
