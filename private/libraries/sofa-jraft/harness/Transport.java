package harness;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import com.google.protobuf.Message;

/** Connects the library's RPC layer to the simulated {@link Network}. */
@SPI(priority = 1)
public final class Transport implements RaftRpcFactory {
    @Override
    public void registerProtobufSerializer(String className, Object... args) {}

    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
        return new Client(Simulation.active);
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
        throw new UnsupportedOperationException("the network calls each node's handlers directly");
    }

    private record Client(Server server) implements RpcClient {
        /** The node calls this method after it has loaded its state, and before a sole voter elects itself. */
        @Override
        public boolean init(RpcOptions options) {
            server.onRecovered();
            return true;
        }

        @Override
        public void invokeAsync(Endpoint to, Object request, InvokeContext context, InvokeCallback done, long timeoutMs) {
            server.network.call(server, to.getIp(), (Message) request, done, timeoutMs);
        }

        @Override
        public Object invokeSync(Endpoint to, Object request, InvokeContext context, long timeoutMs) {
            throw new UnsupportedOperationException("a node pings only a peer without a connection");
        }

        @Override
        public boolean checkConnection(Endpoint to) {
            return true;
        }

        @Override
        public boolean checkConnection(Endpoint to, boolean createIfAbsent) {
            return true;
        }

        @Override
        public void closeConnection(Endpoint to) {}

        @Override
        public void registerConnectEventListener(ReplicatorGroup group) {}

        @Override
        public void shutdown() {}
    }
}
