package io.kvorum.jraft;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.kvorum.jraft.threads.PriorityThreads;
import io.kvorum.model.task.Threads;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Gives JRaft the RPC client of each member in the process. JRaft creates the only instance. Thread-safe. */
@SPI(name = "kvorum", priority = 10)
public final class PeerRpcFactory implements RaftRpcFactory {
    /** The name of the Raft group in JRaft. */
    static final String GROUP = "kvorum";

    public PeerRpcFactory() {
        // JRaft's own pool has no queue and throws under a burst, which would lose wake-ups of its replicators. This
        // one throws only when 100,000 callbacks are queued.
        var callbacks = new ThreadPoolExecutor(
                8,
                8,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(100_000),
                PriorityThreads.by(Threads.platform("raft-callback")));
        callbacks.allowCoreThreadTimeOut(true);
        ThreadPoolsFactory.registerThreadPool(GROUP, callbacks);
    }

    private record OfMember(MemberOptions options) implements ConfigHelper<RpcClient> {
        @Override
        public void config(RpcClient client) {
            // Fully initialized when it is created.
        }
    }

    @Override
    public ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
        return new OfMember((MemberOptions) options);
    }

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        if (helper instanceof OfMember(MemberOptions options)) {
            return options.client();
        }
        throw new IllegalStateException("the RPC client must be created for a member");
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
        throw new IllegalStateException("each member creates its own RPC server");
    }

    @Override
    public void registerProtobufSerializer(String className, Object... args) {
        // The streams already support all message types.
    }
}
