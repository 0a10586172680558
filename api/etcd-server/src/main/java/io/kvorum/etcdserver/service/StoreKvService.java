package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.stub.StreamObserver;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.stream.Stream;

/** etcd's KV service on any store, without users and leases. Thread-safe; calls block. */
public final class StoreKvService extends KVGrpc.KVImplBase {
    private final Store store;
    private final ResponseHeaders headers;

    public StoreKvService(Store store, ResponseHeaders headers) {
        this.store = store;
        this.headers = headers;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            Revisioned<OperationResult.OfRange> answered =
                    store.range(KvRequests.range(request), Consistency.LINEARIZABLE);
            return new KvResponses(headers.at(answered.revision()), false).range(answered.answer());
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            Revisioned<OperationResult.OfTxn> answered = run(alone(KvRequests.put(request)));
            return new KvResponses(headers.at(answered.revision()), true)
                    .put((OperationResult.OfPut) answered.answer().answers().getFirst());
        });
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            Revisioned<OperationResult.OfTxn> answered = run(alone(KvRequests.delete(request)));
            return new KvResponses(headers.at(answered.revision()), true).delete((OperationResult.OfDelete)
                    answered.answer().answers().getFirst());
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            Revisioned<OperationResult.OfTxn> answered = run(KvRequests.txn(request));
            return new KvResponses(headers.at(answered.revision()), KvResponses.writes(answered.answer()))
                    .txn(answered.answer());
        });
    }

    private static Operation.Txn alone(Operation operation) {
        return new Operation.Txn(List.of(), List.of(operation), List.of());
    }

    private Revisioned<OperationResult.OfTxn> run(Operation.Txn txn) {
        if (hasLease(txn)) {
            throw new StoreException.LeaseNotFound();
        }
        return store.txn(txn);
    }

    private static boolean hasLease(Operation operation) {
        return switch (operation) {
            case Operation.Put put -> !put.lease().equals(LeaseId.NONE);
            case Operation.Txn txn ->
                Stream.concat(txn.success().stream(), txn.failure().stream()).anyMatch(StoreKvService::hasLease);
            case Operation.Range ignored -> false;
            case Operation.DeleteRange ignored -> false;
        };
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            store.compact(new Revision(Math.max(0, request.getRevision())));
            return CompactionResponse.newBuilder().setHeader(headers.now()).build();
        });
    }
}
