package io.kvorum.jraft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerClientTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final PingRequest PING =
            PingRequest.newBuilder().setSendTimestamp(1).build();

    @TempDir
    private Path directory;

    private final Member here = new Member(new MemberId(1), FreePorts.address(), false);
    private final Member there = new Member(new MemberId(2), FreePorts.address(), false);

    private PeerNetwork network(Member member, ScheduledExecutorService timers) {
        return new PeerNetwork(
                member.id(),
                member.peerAddress(),
                new PeerSecurity.PlainOnLoopback(),
                timers,
                new AddressBook(directory.resolve("addresses-" + member.id()), member.id(), member.peerAddress()),
                new StoredClusterId(directory.resolve("cluster-" + member.id()), 7, List.of(here, there)),
                new MemberInstances(directory.resolve("instances"), member.id()));
    }

    private static final class Echo implements RpcProcessor<PingRequest> {
        @Override
        public void handleRequest(RpcContext context, PingRequest request) {
            context.sendResponse(ErrorResponse.newBuilder().setErrorCode(0).build());
        }

        @Override
        public String interest() {
            return PingRequest.class.getName();
        }
    }

    /** Otherwise the caller would wait forever and never release the request's resources. */
    @Test
    void responseArrivesWhileTheThreadPoolIsSaturated() throws Exception {
        var burst = new CountDownLatch(1);
        try (ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
                PeerNetwork asking = network(here, timers);
                PeerNetwork answering = network(there, timers)) {
            var server = new PeerServer(answering);
            server.registerProcessor(new Echo());
            server.init(null);
            var client = new PeerClient(asking);
            PeerId peer = PeerName.of(there);
            client.awaitFirstConnection(peer, SOON);
            assertThat(client.ask(peer, PING, SOON)).succeedsWithin(SOON);
            fill(asking, burst);

            assertThat(client.ask(peer, PING, SOON)).succeedsWithin(SOON);

            burst.countDown();
            client.shutdown();
            server.shutdown();
        } finally {
            burst.countDown();
        }
    }

    @Test
    void silentConnectionsReplaceEachOtherButNotThoseOfAPeer() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
                PeerNetwork local = network(here, timers);
                PeerNetwork remote = network(there, timers)) {
            var server = new PeerServer(remote);
            server.registerProcessor(new Echo());
            server.init(null);
            var client = new PeerClient(local);
            try {
                client.awaitFirstConnection(PeerName.of(there), SOON);
                assertThat(client.ask(PeerName.of(there), PING, SOON)).succeedsWithin(SOON);
                for (int i = 0; i < 2 * PendingConnections.MAX; i++) {
                    silent.add(new Socket(
                            InetAddress.getLoopbackAddress(),
                            there.peerAddress().getPort()));
                }

                silent.getFirst().setSoTimeout(10_000); // shorter than the keepalive's timeout
                assertThatNoException().isThrownBy(silent.getFirst().getInputStream()::readAllBytes);
                assertThat(client.ask(PeerName.of(there), PING, SOON)).succeedsWithin(SOON);
            } finally {
                for (Socket socket : silent) {
                    socket.close();
                }
                client.shutdown();
                server.shutdown();
            }
        }
    }

    /** Fills the pool until no thread can finish its task and free a slot. */
    private static void fill(PeerNetwork network, CountDownLatch burst) {
        ThreadPoolExecutor workers = network.workers();
        var busy = new AtomicInteger();
        while (true) {
            boolean areAllBusy = busy.get() == workers.getMaximumPoolSize();
            try {
                workers.execute(() -> {
                    busy.incrementAndGet();
                    try {
                        burst.await();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
            } catch (RejectedExecutionException _) {
                if (areAllBusy) {
                    return;
                }
                Thread.onSpinWait();
            }
        }
    }
}
