package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseLeasesRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the authorization of calls other than key reads and writes. */
class AccessTest {
    private static final String NOBODY = "INVALID_ARGUMENT: etcdserver: user name is empty";
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final long LEASE = 5;

    @TempDir
    private Path directory;

    private EtcdUnderTest.Ours ours;
    private ManagedChannel channel;
    private Channel root;
    /** A user without any role. */
    private Channel ann;

    @BeforeEach
    void open() {
        ours = new EtcdUnderTest.Ours(
                EngineConfig.in(directory.resolve("state")), new SingleMemberLog(), null, Duration.ofMinutes(10));
        channel = NettyChannelBuilder.forAddress(ours.server().addresses().getFirst())
                .usePlaintext()
                .build();
        AuthGrpc.AuthBlockingStub accounts = AuthGrpc.newBlockingStub(channel);
        for (String name : new String[] {"root", "ann"}) {
            var ignored = accounts.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword("pw")
                    .build());
        }
        var _ = accounts.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        var _ = accounts.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        var _ = accounts.authEnable(AuthEnableRequest.getDefaultInstance());
        root = as("root");
        ann = as("ann");
        var _ = LeaseGrpc.newBlockingStub(root)
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build());
        var _ = KVGrpc.newBlockingStub(root)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setLease(LEASE)
                        .build());
    }

    private Channel as(String user) {
        String token = AuthGrpc.newBlockingStub(channel)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword("pw")
                        .build())
                .getToken();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ours.close();
    }

    @Test
    void onlyRootCanMakeClusterWideChanges() {
        Map<String, Function<Channel, Object>> calls = new TreeMap<>();
        calls.put(
                "compact",
                caller -> KVGrpc.newBlockingStub(caller)
                        .compact(CompactionRequest.newBuilder().setRevision(2).build()));
        for (var action :
                new AlarmRequest.AlarmAction[] {AlarmRequest.AlarmAction.ACTIVATE, AlarmRequest.AlarmAction.DEACTIVATE
                }) {
            calls.put(
                    "alarm " + action,
                    caller -> maintenance(caller)
                            .alarm(AlarmRequest.newBuilder()
                                    .setAction(action)
                                    .setMemberID(1)
                                    .setAlarm(AlarmType.NOSPACE)
                                    .build()));
        }
        calls.put("defragment", caller -> maintenance(caller).defragment(DefragmentRequest.getDefaultInstance()));
        calls.put("hash", caller -> maintenance(caller).hash(HashRequest.getDefaultInstance()));
        calls.put("hash of keys", caller -> maintenance(caller).hashKV(HashKVRequest.getDefaultInstance()));
        calls.put(
                "snapshot",
                caller -> maintenance(caller)
                        .snapshot(SnapshotRequest.getDefaultInstance())
                        .next());
        calls.put(
                "leases",
                caller -> LeaseGrpc.newBlockingStub(caller).leaseLeases(LeaseLeasesRequest.getDefaultInstance()));

        calls.forEach((name, call) -> {
            assertThat(outcome(call, channel)).as(name).isEqualTo(NOBODY);
            assertThat(outcome(call, ann)).as(name).isEqualTo(DENIED);
            assertThat(outcome(call, root)).as(name).isEqualTo("done");
        });
        assertThat(outcome(caller -> maintenance(caller).moveLeader(MoveLeaderRequest.getDefaultInstance()), ann))
                .isEqualTo(DENIED);
    }

    private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel caller) {
        return MaintenanceGrpc.newBlockingStub(caller);
    }

    @Test
    void anonymousClientGetsNoClusterDataAndNoLease() {
        Map<String, Function<Channel, Object>> calls = new TreeMap<>();
        calls.put("status", caller -> maintenance(caller).status(StatusRequest.getDefaultInstance()));
        calls.put("alarms", caller -> maintenance(caller).alarm(AlarmRequest.getDefaultInstance()));
        calls.put(
                "members",
                caller -> ClusterGrpc.newBlockingStub(caller).memberList(MemberListRequest.getDefaultInstance()));
        calls.put(
                "lease",
                caller -> LeaseGrpc.newBlockingStub(caller)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()));
        calls.put(
                "time to live",
                caller -> LeaseGrpc.newBlockingStub(caller)
                        .leaseTimeToLive(
                                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()));

        calls.forEach((name, call) -> {
            assertThat(outcome(call, channel)).as(name).isEqualTo(NOBODY);
            assertThat(outcome(call, ann)).as(name).isEqualTo("done");
        });
        int leases = ours.store().leases().all().size();
        assertThat(outcome(
                        caller -> LockGrpc.newBlockingStub(caller)
                                .lock(LockRequest.newBuilder()
                                        .setName(ByteString.copyFromUtf8("l"))
                                        .build()),
                        channel))
                .contains("user name is empty");
        assertThat(ours.store().leases().all()).hasSize(leases);
    }

    @Test
    void leaseRequiresWritePermissionOnItsKeys() {
        Map<String, Function<Channel, Object>> calls = new TreeMap<>();
        calls.put("1 keep alive", AccessTest::keepAlive);
        calls.put(
                "2 keys",
                caller -> LeaseGrpc.newBlockingStub(caller)
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(LEASE)
                                .setKeys(true)
                                .build()));
        calls.put(
                "3 revoke",
                caller -> LeaseGrpc.newBlockingStub(caller)
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(LEASE).build()));

        calls.forEach((name, call) -> {
            assertThat(outcome(call, channel)).as(name).isEqualTo(NOBODY);
            assertThat(outcome(call, ann)).as(name).isEqualTo(DENIED);
            assertThat(outcome(call, root)).as(name).isEqualTo("done");
        });
    }

    @Test
    void deniedWatchGetsNoWatchId() {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setWatchId(9))
                .build();

        WatchResponse response = first(WatchGrpc.newStub(ann)::watch, request);

        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getWatchId()).isEqualTo(-1);
        assertThat(response.getCancelReason()).isEqualTo("etcdserver: permission denied");
    }

    private static Object keepAlive(Channel caller) {
        return first(
                LeaseGrpc.newStub(caller)::leaseKeepAlive,
                LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
    }

    /** Returns a stream's response to one request. */
    private static <Q, A> A first(Function<StreamObserver<A>, StreamObserver<Q>> call, Q request) {
        var answer = new CompletableFuture<A>();
        call.apply(new StreamObserver<>() {
                    @Override
                    public void onNext(A response) {
                        answer.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(request);
        try {
            return answer.orTimeout(20, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StatusRuntimeException rejected ? rejected : e;
        }
    }

    private static String outcome(Function<Channel, Object> call, Channel caller) {
        try {
            var ignored = call.apply(caller);
            return "done";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }
}
