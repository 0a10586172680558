package io.kvorum.etcdserver;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthStatusResponse;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseLeasesResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.etcdserver.service.AlarmMessages;
import io.kvorum.etcdserver.service.ClusterService;
import io.kvorum.etcdserver.service.SnapshotStream;
import io.kvorum.etcdserver.service.StatusResponses;
import io.kvorum.mvcc.Alarm;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.PointInTimeContent;
import java.util.List;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The read-only methods of etcd's other services for a non-etcd datastore, which has one member and no users or leases. Thread-safe;
 * calls block.
 */
final class SingleMemberServices {
    private final SingleMemberBackend store;
    private final ResponseHeaders headers;
    private final String version;
    private final SnapshotStream snapshots;

    SingleMemberServices(SingleMemberBackend store, ResponseHeaders headers, String version) {
        this.store = store;
        this.headers = headers;
        this.version = version;
        this.snapshots = new SnapshotStream(store, version);
    }

    List<ServerServiceDefinition> all() {
        return List.of(cluster(), maintenance(), leases(), auth());
    }

    private static <Q, A> void add(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method, Function<Q, A> answer) {
        service.addMethod(
                method,
                ServerCalls.asyncUnaryCall(
                        (request, caller) -> UnaryCalls.answer(caller, () -> answer.apply(request))));
    }

    private ServerServiceDefinition cluster() {
        var service = ServerServiceDefinition.builder(ClusterGrpc.SERVICE_NAME);
        add(
                service,
                ClusterGrpc.getMemberListMethod(),
                _ -> MemberListResponse.newBuilder()
                        .setHeader(headers.bare())
                        .addAllMembers(store.members().stream()
                                .map(ClusterService::member)
                                .toList())
                        .build());
        return service.build();
    }

    private ServerServiceDefinition maintenance() {
        var service = ServerServiceDefinition.builder(MaintenanceGrpc.SERVICE_NAME);
        add(service, MaintenanceGrpc.getStatusMethod(), _ -> StatusResponses.of(store, headers, version));
        add(service, MaintenanceGrpc.getAlarmMethod(), this::alarms);
        // the store reclaims space automatically
        add(service, MaintenanceGrpc.getDefragmentMethod(), _ -> DefragmentResponse.getDefaultInstance());
        add(service, MaintenanceGrpc.getHashKVMethod(), this::hash);
        add(service, MaintenanceGrpc.getMoveLeaderMethod(), _ -> {
            throw EtcdError.BAD_TRANSFEREE.exception();
        });
        service.addMethod(MaintenanceGrpc.getSnapshotMethod(), ServerCalls.asyncServerStreamingCall((_, caller) -> {
            try {
                snapshots.serve((ServerCallStreamObserver<io.etcd.jetcd.api.SnapshotResponse>) caller, headers::now);
            } catch (RuntimeException e) {
                caller.onError(ErrorTranslator.answer(e));
            }
        }));
        return service.build();
    }

    /** Handles an alarm request. Clients cannot raise alarms; only the store itself does. */
    private AlarmResponse alarms(AlarmRequest request) {
        List<Alarm> concerned = switch (request.getAction()) {
            case GET, DEACTIVATE, UNRECOGNIZED -> AlarmMessages.meant(request, store.alarms());
            case ACTIVATE -> List.of();
        };
        if (request.getAction() == AlarmRequest.AlarmAction.DEACTIVATE && !concerned.isEmpty()) {
            store.endAlarms();
        }
        return AlarmMessages.answer(headers.now(), concerned);
    }

    /** Returns a hash that is equal for equal content, although there is no other member to compare it with. */
    private HashKVResponse hash(HashKVRequest request) {
        var hash = new CRC32C();
        try (PointInTimeContent content = store.freeze()) {
            content.scan(EtcdBucket.KEY, (key, value) -> {
                hash.update(key.asReadOnlyBuffer());
                hash.update(value.asReadOnlyBuffer());
            });
        }
        return HashKVResponse.newBuilder()
                .setHeader(headers.now())
                .setHash((int) hash.getValue())
                .setCompactRevision(store.status().store().compacted().value())
                .setHashRevision(store.revision().value())
                .build();
    }

    private ServerServiceDefinition leases() {
        var service = ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME);
        add(
                service,
                LeaseGrpc.getLeaseLeasesMethod(),
                _ -> LeaseLeasesResponse.newBuilder().setHeader(headers.now()).build());
        add(
                service,
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                request -> LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(headers.now())
                        .setID(request.getID())
                        .setTTL(-1)
                        .build());
        return service.build();
    }

    private ServerServiceDefinition auth() {
        var service = ServerServiceDefinition.builder(AuthGrpc.SERVICE_NAME);
        add(
                service,
                AuthGrpc.getAuthStatusMethod(),
                _ -> AuthStatusResponse.newBuilder()
                        .setHeader(headers.now())
                        .setAuthRevision(1)
                        .build());
        add(service, AuthGrpc.getAuthenticateMethod(), _ -> {
            throw EtcdError.AUTH_NOT_ENABLED.exception();
        });
        add(
                service,
                AuthGrpc.getUserListMethod(),
                _ -> AuthUserListResponse.newBuilder().setHeader(headers.now()).build());
        add(
                service,
                AuthGrpc.getRoleListMethod(),
                _ -> AuthRoleListResponse.newBuilder().setHeader(headers.now()).build());
        return service.build();
    }
}
