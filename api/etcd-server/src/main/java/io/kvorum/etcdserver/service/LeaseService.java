package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseLeasesRequest;
import io.etcd.jetcd.api.LeaseLeasesResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseStatus;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.lease.Leases;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.random.RandomGenerator;

/** etcd's Lease service. Thread-safe; calls block. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private static final long MAX_SECONDS = 9_000_000_000L;

    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;
    private final RandomGenerator random;

    public LeaseService(EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate, RandomGenerator random) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
        this.random = random;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            if (request.getTTL() > MAX_SECONDS) {
                throw EtcdError.LEASE_TOO_LONG.exception();
            }
            LeaseId id = request.getID() == 0 ? fresh() : new LeaseId(request.getID());
            AuthCheck authCheck = gate.pass().isAuthenticated().allowance();
            long granted = store.maintenance()
                    .indexLimit()
                    .admitLease(() -> store.leases().grant(id, request.getTTL(), authCheck));
            return LeaseGrantResponse.newBuilder()
                    .setHeader(headers.now())
                    .setID(id.value())
                    .setTTL(granted)
                    .build();
        });
    }

    LeaseId fresh() {
        return new LeaseId(random.nextLong(1, Long.MAX_VALUE));
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            LeaseId id = new LeaseId(request.getID());
            store.leases()
                    .revoke(id, gate.pass().isAuthenticated().writesKeysOf(id).allowance());
            return LeaseRevokeResponse.newBuilder().setHeader(headers.now()).build();
        });
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> caller) {
        UnaryCalls.outliveCaller(caller);
        return new StreamObserver<>() {
            private boolean isOver;

            @Override
            public void onNext(LeaseKeepAliveRequest request) {
                if (isOver) {
                    return;
                }
                try {
                    caller.onNext(keepAlive(new LeaseId(request.getID())));
                } catch (RuntimeException e) {
                    isOver = true;
                    caller.onError(ErrorTranslator.answer(e));
                }
            }

            @Override
            public void onError(Throwable failure) {
                // The client disconnected; there is nothing to clean up.
            }

            @Override
            public void onCompleted() {
                if (!isOver) {
                    caller.onCompleted();
                }
            }
        };
    }

    /** Renews the lease. As in etcd, the response for an expired lease has a TTL of zero. */
    private LeaseKeepAliveResponse keepAlive(LeaseId id) {
        gate.pass().isAuthenticated().writesKeysOf(id);
        // Read before the renewal, so that the lease is never reported alive at a revision at which it had expired.
        ResponseHeader header = headers.now();
        long seconds = 0;
        try {
            seconds = store.leases().keepAlive(id);
        } catch (StoreException.LeaseNotFound e) {
            // Reported as a TTL of zero.
        }
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(header)
                .setID(id.value())
                .setTTL(seconds)
                .build();
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            RequestAuthorizer.Pass pass = gate.pass().isAuthenticated();
            LeaseTimeToLiveResponse.Builder built = LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(headers.now())
                    .setID(request.getID());
            try {
                Leases.State state = store.leases().state(new LeaseId(request.getID()));
                built.setTTL(state.remainingSeconds()).setGrantedTTL(state.grantedSeconds());
                if (request.getKeys()) {
                    pass.readsKeys(state.keys());
                    state.keys().forEach(key -> built.addKeys(ProtoConverter.text(key.bytes())));
                }
            } catch (StoreException.LeaseNotFound e) {
                built.setTTL(-1);
            }
            return built.build();
        });
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            List<LeaseId> leases = store.leases().all();
            gate.pass().isAuthenticated().readsKeysOf(leases);
            LeaseLeasesResponse.Builder built = LeaseLeasesResponse.newBuilder().setHeader(headers.now());
            leases.forEach(id ->
                    built.addLeases(LeaseStatus.newBuilder().setID(id.value()).build()));
            return built.build();
        });
    }
}
