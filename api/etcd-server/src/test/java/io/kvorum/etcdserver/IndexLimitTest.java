package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the memory limit of the key index over gRPC. */
@Tag("slow")
@Timeout(180)
class IndexLimitTest {
    private static final String NO_SPACE = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
    private static final ByteString FROM = ByteString.copyFromUtf8("k");
    private static final ByteString TO = ByteString.copyFromUtf8("l");

    @TempDir
    private Path directory;

    private EtcdUnderTest.Ours ours;
    private ManagedChannel channel;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void open() {
        EngineConfig config =
                EngineConfig.in(directory).withIndexBytes(2500).withRequestDeadline(Duration.ofMinutes(1));
        ours = new EtcdUnderTest.Ours(config, new SingleMemberLog(), null, Duration.ofMinutes(10));
        channel = NettyChannelBuilder.forAddress(ours.server().addresses().getFirst())
                .usePlaintext()
                .build();
        kv = KVGrpc.newBlockingStub(channel);
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ours.close();
    }

    private void put(int number) {
        var _ = kv.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + number))
                .build());
    }

    private void compact() {
        var _ = kv.compact(CompactionRequest.newBuilder()
                .setRevision(ours.store().revision().value())
                .setPhysical(true)
                .build());
    }

    /** Returns the number of accepted writes. */
    private static int fill(IntConsumer write) {
        for (int i = 0; i < 200; i++) {
            try {
                write.accept(i);
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessage(NO_SPACE);
                return i;
            }
        }
        throw new AssertionError("no write was rejected");
    }

    @Test
    void fullIndexRejectsPutsUntilKeysAreDeletedAndCompacted() {
        int keys = fill(this::put);
        close();
        open();

        assertThatThrownBy(() -> put(keys)).hasMessage(NO_SPACE);
        assertThat(kv.range(RangeRequest.newBuilder()
                                .setKey(FROM)
                                .setRangeEnd(TO)
                                .build())
                        .getCount())
                .isPositive()
                .isEqualTo(keys);
        assertThat(kv.deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(FROM)
                                .setRangeEnd(TO)
                                .build())
                        .getDeleted())
                .isEqualTo(keys);
        StoreCalls apiServer = ours::store;
        apiServer.put("k0", "the API server has its own limit");
        compact();

        assertThat(fill(this::put)).isEqualTo(keys);
    }

    @Test
    void revisionsOfOneKeyCountUntilTheyAreCompacted() {
        int revisions = fill(_ -> put(0));
        compact();

        assertThat(fill(_ -> put(0))).isEqualTo(revisions - 1);
    }

    @Test
    void leasesCountUntilTheyAreRevoked() {
        var leases = LeaseGrpc.newBlockingStub(channel);
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
        long first = leases.leaseGrant(grant).getID();
        fill(_ -> assertThat(leases.leaseGrant(grant).getID()).isNotZero());

        var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(first).build());

        assertThat(leases.leaseGrant(grant).getID()).isNotZero();
    }
}
