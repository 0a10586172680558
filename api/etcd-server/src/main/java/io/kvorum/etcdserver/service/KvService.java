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
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import java.util.List;

/** etcd's KV service. Thread-safe; calls block. */
public final class KvService extends KVGrpc.KVImplBase {
    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;

    public KvService(EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            Operation.Range range = KvRequests.range(request);
            gate.pass().reads(range.range());
            Revisioned<OperationResult.OfRange> answered =
                    store.range(range, request.getSerializable() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE);
            return new KvResponses(headers.at(answered.revision()), false).range(answered.answer());
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            Revisioned<OperationResult.OfTxn> answered = run(alone(KvRequests.put(request)));
            OperationResult.OfPut put =
                    (OperationResult.OfPut) answered.answer().answers().getFirst();
            return new KvResponses(headers.at(answered.revision()), true).put(put);
        });
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            Revisioned<OperationResult.OfTxn> answered = run(alone(KvRequests.delete(request)));
            OperationResult.OfDelete delete =
                    (OperationResult.OfDelete) answered.answer().answers().getFirst();
            return new KvResponses(headers.at(answered.revision()), true).delete(delete);
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
        UnaryCalls.answerAfterElection(caller, () -> {
            Operation.Txn txn = KvRequests.txn(request);
            Revisioned<OperationResult.OfTxn> answered =
                    KvRequests.isSerializable(request) ? readLocally(txn) : run(txn);
            return new KvResponses(headers.at(answered.revision()), KvResponses.writes(answered.answer()))
                    .txn(answered.answer());
        });
    }

    /** Runs a read-only transaction on the local data. All its reads use the same revision. */
    private Revisioned<OperationResult.OfTxn> readLocally(Operation.Txn txn) {
        gate.pass().runs(txn);
        return store.read(txn, Consistency.SERIALIZABLE);
    }

    private static Operation.Txn alone(Operation operation) {
        return new Operation.Txn(List.of(), List.of(operation), List.of());
    }

    private Revisioned<OperationResult.OfTxn> run(Operation.Txn txn) {
        AuthCheck authCheck = gate.pass().runs(txn).allowance();
        return store.maintenance().indexLimit().admit(txn, () -> store.txn(txn, authCheck));
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            AuthCheck allowance = gate.pass().isRoot().allowance();
            Revision revision = new Revision(Math.max(0, request.getRevision()));
            if (request.getPhysical()) {
                store.compactPhysically(revision, allowance);
            } else {
                store.compact(revision, allowance);
            }
            return CompactionResponse.newBuilder().setHeader(headers.now()).build();
        });
    }
}
