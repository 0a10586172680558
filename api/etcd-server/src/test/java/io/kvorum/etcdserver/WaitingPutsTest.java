package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.raft.Proposal;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that puts with slow commits block no other call. */
class WaitingPutsTest {
    private static final int MANY = 1000;

    @TempDir
    private Path directory;

    private final SlowLog log = new SlowLog();
    /** The revision or error of each response. */
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    private EtcdUnderTest.Ours ours;
    private ManagedChannel channel;

    /** Commits nothing while it is held. */
    private static final class SlowLog extends SingleMemberLog {
        private final Queue<Proposal> held = new ConcurrentLinkedQueue<>();
        private volatile boolean isHeld;

        @Override
        public void propose(Proposal proposal) {
            if (isHeld) {
                held.add(proposal);
            } else {
                super.propose(proposal);
            }
        }

        private void release() {
            isHeld = false;
            for (Proposal next = held.poll(); next != null; next = held.poll()) {
                super.propose(next);
            }
        }
    }

    @BeforeEach
    void open() {
        EngineConfig config = EngineConfig.in(directory).withRequestDeadline(Duration.ofMinutes(2));
        ours = new EtcdUnderTest.Ours(config, log, null, Duration.ofMinutes(10));
        channel = channel();
        putMany(channel, 1);
        assertThat(answer()).isEqualTo("2");
        await(
                "the server's own entry",
                () -> ours.store().members().all().getFirst().name().equals("one"));
        log.isHeld = true;
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as(what).isNegative();
            LockSupport.parkNanos(1_000_000);
        }
    }

    private ManagedChannel channel() {
        return NettyChannelBuilder.forAddress(ours.server().addresses().getFirst())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ours.close();
    }

    private void putMany(ManagedChannel by, int count) {
        for (int i = 0; i < count; i++) {
            KVGrpc.newStub(by)
                    .put(
                            PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k" + i))
                                    .build(),
                            new Answer());
        }
    }

    private final class Answer implements StreamObserver<PutResponse> {
        @Override
        public void onNext(PutResponse response) {
            answers.add(Long.toString(response.getHeader().getRevision()));
        }

        @Override
        public void onError(Throwable failure) {
            answers.add(String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {}
    }

    private String answer() {
        try {
            String answer = answers.poll(60, TimeUnit.SECONDS);
            return answer == null ? "none in time" : answer;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private long keys() {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .setCountOnly(true)
                        .setSerializable(true)
                        .build())
                .getCount();
    }

    @Test
    void slowPutsBlockNoOtherCallAndGetTheirOwnResponses() {
        putMany(channel, MANY);
        await("the puts are under way", () -> log.held.size() == MANY);

        assertThat(keys()).isEqualTo(1);
        assertThat(answers).isEmpty();
        log.release();

        Set<String> revisions = new HashSet<>();
        for (int i = 0; i < MANY; i++) {
            revisions.add(answer());
        }
        assertThat(revisions).hasSize(MANY).contains("3", Integer.toString(MANY + 2));
        assertThat(keys()).isEqualTo(MANY);
    }

    @Test
    void cancelledPutsDoNotAffectOthers() throws InterruptedException {
        ManagedChannel leaving = channel();
        putMany(leaving, MANY);
        await("the puts are under way", () -> log.held.size() == MANY);
        leaving.shutdownNow();
        assertThat(leaving.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        for (int i = 0; i < MANY; i++) {
            assertThat(answer()).startsWith("UNAVAILABLE");
        }
        log.release();

        putMany(channel, 1);
        assertThat(answer()).isEqualTo(Integer.toString(MANY + 3));
        assertThat(keys()).isEqualTo(MANY);
    }
}
