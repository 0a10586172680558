package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.api.lock.UnlockResponse;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import java.util.List;
import java.util.random.RandomGenerator;

/** etcd's Lock service. Thread-safe; a call blocks until the lock is acquired. */
public final class LockService extends LockGrpc.LockImplBase {
    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;
    private final WaiterQueue queue;

    public LockService(EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate, RandomGenerator random) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
        this.queue = new WaiterQueue(store, gate, random);
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            LeaseId lease = queue.lease(request.getLease());
            Bytes name = ProtoConverter.bytes(request.getName());
            WaiterQueue.Place place = queue.enter(name, lease, Bytes.EMPTY);
            queue.awaitTurn(name, place);
            if (!queue.isHeld(place)) {
                throw EtcdError.SESSION_EXPIRED.exception();
            }
            return LockResponse.newBuilder()
                    .setHeader(headers.now())
                    .setKey(ProtoConverter.text(place.key().bytes()))
                    .build();
        });
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> caller) {
        UnaryCalls.answerAsClient(caller, () -> {
            if (request.getKey().isEmpty()) {
                throw EtcdError.EMPTY_KEY.exception();
            }
            KeyRange key = KeyRange.single(new Key(ProtoConverter.bytes(request.getKey())));
            Operation.Txn txn = new Operation.Txn(List.of(), List.of(new Operation.DeleteRange(key, false)), List.of());
            var answered = store.txn(txn, gate.pass().runs(txn).allowance());
            return UnlockResponse.newBuilder()
                    .setHeader(headers.at(answered.revision()))
                    .build();
        });
    }
}
