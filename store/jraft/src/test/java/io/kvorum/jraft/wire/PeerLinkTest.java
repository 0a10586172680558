package io.kvorum.jraft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerLinkTest {
    @TempDir
    private Path directory;

    @Test
    void connectionToAPeerThatNeverRespondsIsAbandoned() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket silent = new ServerSocket(0, 8, loopback);
                ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor()) {
            var there = new Member(new MemberId(2), new InetSocketAddress(loopback, silent.getLocalPort()), false);
            var here = new InetSocketAddress(loopback, 1);
            var network = new PeerNetwork(
                    new MemberId(1),
                    here,
                    new PeerSecurity.PlainOnLoopback(),
                    timers,
                    new AddressBook(directory.resolve("addresses"), new MemberId(1), here),
                    new StoredClusterId(directory.resolve("cluster"), 7, List.of(there)),
                    new MemberInstances(directory.resolve("instances"), new MemberId(1)));
            PeerLink link = new PeerLink(network, PeerName.of(there), Duration.ofMillis(300), () -> {}, () -> {});

            link.awaitFirst(Duration.ofSeconds(20));

            assertThat(rejectionOf(link)).contains("did not respond within PT0.3S");
            link.close();
            network.close();
        }
    }

    /** JRaft connects while it holds a lock that it does not release after an exception. */
    @Test
    void aFailureToOpenTheStreamsEndsTheAttemptWithoutAnException() throws Exception {
        var here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        var there = new Member(new MemberId(2), new InetSocketAddress(here.getAddress(), 2), false);
        try (ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
                var network = new PeerNetwork(
                        new MemberId(1),
                        here,
                        new PeerSecurity.PlainOnLoopback(),
                        timers,
                        new AddressBook(directory.resolve("addresses"), new MemberId(1), here),
                        new StoredClusterId(directory.resolve("cluster"), 7, List.of(there)),
                        new MemberInstances(directory.resolve("instances"), new MemberId(1)))) {
            Function<InetSocketAddress, ManagedChannel> failing = _ -> {
                throw new IllegalStateException("call was cancelled");
            };
            var link = new PeerLink(network, failing, PeerName.of(there), Duration.ofSeconds(20), () -> {}, () -> {});

            link.awaitFirst(Duration.ofSeconds(20));

            assertThat(rejectionOf(link)).contains("failed to open the streams");
        }
    }

    private static String rejectionOf(PeerLink link) throws Exception {
        var rejected = new CompletableFuture<String>();
        link.ask(PingRequest.getDefaultInstance(), System.nanoTime(), new ResponseCallback() {
            @Override
            public void arrived(Message answer) {
                rejected.complete("answered");
            }

            @Override
            public void failed(RequestFailed failure) {
                rejected.complete(String.valueOf(failure.getMessage()));
            }
        });
        return rejected.get(20, TimeUnit.SECONDS);
    }
}
