package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.kvorum.jraft.wire.AddressBook;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.jraft.wire.PeerServer;
import io.kvorum.jraft.wire.StoredClusterId;
import io.kvorum.raft.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how JRaft receives entries over real connections at a slow follower. */
@Tag("slow")
class ReceivedEntriesTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    /** The number of batches that a leader has in flight. */
    private static final int BATCHES = 64;

    @TempDir
    private Path directory;

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final Member self = TestMember.voter(1);
    private final Member dying = TestMember.voter(2);
    private final Member next = TestMember.voter(3);
    private final List<Member> all = List.of(self, dying, next);
    private final CountDownLatch arrived = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    /** Behind which entry each batch was sent. */
    private final List<Long> taken = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void end() {
        released.countDown();
        timers.shutdown();
        NodeManager nodes = NodeManager.getInstance();
        nodes.remove(nodes.get(PeerRpcFactory.GROUP, PeerName.of(self)));
        nodes.removeAddress(PeerName.of(self).getEndpoint());
    }

    private PeerNetwork network(Member member) {
        var addresses = new AddressBook(directory.resolve("book-" + member.id()), member.id(), member.peerAddress());
        var cluster = new StoredClusterId(directory.resolve("cluster-" + member.id()), 7, all);
        return new PeerNetwork(
                member.id(),
                member.peerAddress(),
                new PeerSecurity.PlainOnLoopback(),
                timers,
                addresses,
                cluster,
                new MemberInstances(directory.resolve("instances"), member.id()));
    }

    /** Processes batches of entries sequentially, and holds the first until it is released. */
    private final class SlowFollower extends NodeImpl {
        private final RaftOptions options;

        SlowFollower(RaftOptions options) {
            super(PeerRpcFactory.GROUP, PeerName.of(self));
            this.options = options;
        }

        @Override
        public RaftOptions getRaftOptions() {
            return options;
        }

        @Override
        public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
            arrived.countDown();
            await(released);
            taken.add(request.getPrevLogIndex());
            return AppendEntriesResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setSuccess(true)
                    .setLastLogIndex(0)
                    .build();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<Message> append(PeerClient leader, Member from, long term, long behind) {
        PeerId to = PeerName.of(self);
        var entries = AppendEntriesRequest.newBuilder()
                .setGroupId(PeerRpcFactory.GROUP)
                .setServerId(PeerName.of(from).toString())
                .setPeerId(to.toString())
                .setTerm(term)
                .setPrevLogIndex(behind)
                .setPrevLogTerm(0)
                .setCommittedIndex(0)
                .setData(ByteString.EMPTY)
                .build();
        return leader.ask(to, entries, SOON);
    }

    private PeerClient connected(PeerNetwork network) throws InterruptedException {
        var client = new PeerClient(network);
        client.awaitFirstConnection(PeerName.of(self), SOON);
        return client;
    }

    private PeerServer serve(PeerNetwork here) {
        var server = new PeerServer(here);
        RaftRpcServerFactory.addRaftRequestProcessors(server, here.workers(), here.workers());
        server.init(null);
        var options =
                new MemberOptions(TestMember.config(directory, self, all, new PeerSecurity.PlainOnLoopback()), here);
        NodeManager.getInstance().addAddress(PeerName.of(self).getEndpoint());
        assertThat(NodeManager.getInstance().add(new SlowFollower(options.getRaftOptions())))
                .isTrue();
        return server;
    }

    /** A batch that arrives early would be rejected, and the leader would resend from the last accepted one. */
    @Test
    void entriesAreProcessedInTheOrderThatTheLeaderSentThem() throws Exception {
        try (PeerNetwork here = network(self);
                PeerNetwork there = network(next)) {
            PeerServer server = serve(here);
            PeerClient leader = connected(there);
            List<CompletableFuture<Message>> answers = new ArrayList<>();
            for (long behind = 0; behind < BATCHES; behind++) {
                answers.add(append(leader, next, 1, behind));
            }
            await(arrived);
            released.countDown();

            assertThat(answers).allSatisfy(answer -> assertThat(answer).succeedsWithin(SOON));
            assertThat(taken)
                    .containsExactlyElementsOf(
                            LongStream.range(0, BATCHES).boxed().toList());

            server.shutdown();
        }
    }

    @Test
    void entriesOfADeadLeaderDoNotBlockThoseOfTheNextLeader() throws Exception {
        try (PeerNetwork here = network(self);
                PeerNetwork there = network(dying);
                PeerNetwork elsewhere = network(next)) {
            PeerServer server = serve(here);
            var closing = new CountDownLatch(1);
            server.registerConnectionClosedEventListener((_, _) -> closing.countDown());
            PeerClient leader = connected(there);
            for (int batch = 0; batch < 20; batch++) {
                var _ = append(leader, dying, 1, 0);
            }
            await(arrived);
            leader.dropAll("it dies");
            await(closing);
            released.countDown();

            assertThat(append(connected(elsewhere), next, 2, 0)).succeedsWithin(SOON);

            server.shutdown();
        }
    }
}
