package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.DowngradeRequest;
import io.etcd.jetcd.api.DowngradeResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.HashResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.Maintenance;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.etcdserver.backend.EmbeddedBackend;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.raft.MemberId;
import java.util.List;

/** etcd's Maintenance service. Thread-safe; calls block. */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;
    private final String version;
    private final EtcdBackend served;
    private final SnapshotStream snapshots;

    public MaintenanceService(EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate, String version) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
        this.version = version;
        this.served = new EmbeddedBackend(store);
        this.snapshots = new SnapshotStream(served, version);
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            RequestAuthorizer.Pass pass = gate.pass().isAuthenticated();
            List<Alarm> concerned = switch (request.getAction()) {
                case GET, UNRECOGNIZED ->
                    AlarmMessages.meant(request, store.maintenance().alarms());
                case ACTIVATE -> activate(request, pass.isRoot().allowance());
                case DEACTIVATE -> deactivate(request, pass.isRoot().allowance());
            };
            return AlarmMessages.answer(headers.now(), concerned);
        });
    }

    private List<Alarm> activate(AlarmRequest request, AuthCheck allowance) {
        Alarm alarm = new Alarm(request.getMemberID(), AlarmMessages.kind(request.getAlarm()));
        if (alarm.kind() == Alarm.Kind.NONE) {
            return List.of();
        }
        store.maintenance().raise(alarm, allowance);
        return List.of(alarm);
    }

    private List<Alarm> deactivate(AlarmRequest request, AuthCheck allowance) {
        List<Alarm> ended = AlarmMessages.meant(request, store.maintenance().alarms());
        ended.forEach(alarm -> store.maintenance().end(alarm, allowance));
        return ended;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isAuthenticated();
            return StatusResponses.of(served, headers, version);
        });
    }

    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            store.maintenance().defragment();
            return DefragmentResponse.getDefaultInstance();
        });
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            return HashResponse.newBuilder()
                    .setHeader(headers.now())
                    .setHash(store.maintenance().hashEverything())
                    .build();
        });
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            Maintenance.HistoryHash hash =
                    store.maintenance().hashHistory(new Revision(Math.max(0, request.getRevision())));
            return HashKVResponse.newBuilder()
                    .setHeader(headers.at(hash.newest()))
                    .setHash(hash.hash())
                    .setCompactRevision(
                            hash.compacted().equals(Revision.ZERO)
                                    ? -1
                                    : hash.compacted().value())
                    .setHashRevision(hash.upTo().value())
                    .build();
        });
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> caller) {
        try {
            gate.pass().isRoot();
            snapshots.serve((ServerCallStreamObserver<SnapshotResponse>) caller, headers::now);
        } catch (RuntimeException e) {
            caller.onError(ErrorTranslator.answer(e));
        }
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            store.maintenance().moveLeader(new MemberId(request.getTargetID()));
            return MoveLeaderResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    /** Handles a downgrade request. There is no older version to downgrade to. */
    @Override
    public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            if (request.getAction() == DowngradeRequest.DowngradeAction.CANCEL) {
                throw EtcdError.NO_DOWNGRADE.exception();
            }
            boolean isVersion = request.getVersion().matches("[0-9]+\\.[0-9]+(\\.[0-9]+)?");
            throw (isVersion ? EtcdError.BAD_DOWNGRADE_TARGET : EtcdError.BAD_DOWNGRADE_VERSION).exception();
        });
    }
}
