package io.kvorum.etcdserver;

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
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Answered;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** etcd's KV service on any store, without users and leases. Thread-safe; calls other than {@link #put} block. */
final class StoreKvService extends KVGrpc.KVImplBase {
    private final Store store;
    private final Headers headers;
    private final Executor waiting;

    /** @param waiting runs puts, which come on a network thread */
    StoreKvService(Store store, Headers headers, Executor waiting) {
        this.store = store;
        this.headers = headers;
        this.waiting = waiting;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
        Unary.answer(caller, () -> {
            Answered<Answer.OfRange> answered = store.range(Requests.range(request), Consistency.LINEARIZABLE);
            return new Answers(headers.at(answered.revision()), false).range(answered.answer());
        });
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
        Unary.answerLater(
                caller,
                () -> CompletableFuture.supplyAsync(
                        () -> {
                            Answered<Answer.OfTxn> answered = run(alone(Requests.put(request)));
                            return new Answers(headers.at(answered.revision()), true).put((Answer.OfPut)
                                    answered.answer().answers().getFirst());
                        },
                        waiting));
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
        Unary.answer(caller, () -> {
            Answered<Answer.OfTxn> answered = run(alone(Requests.delete(request)));
            return new Answers(headers.at(answered.revision()), true)
                    .delete((Answer.OfDelete) answered.answer().answers().getFirst());
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
        Unary.answer(caller, () -> {
            Answered<Answer.OfTxn> answered = run(Requests.txn(request));
            return new Answers(headers.at(answered.revision()), Answers.writes(answered.answer()))
                    .txn(answered.answer());
        });
    }

    private static Operation.Txn alone(Operation operation) {
        return new Operation.Txn(List.of(), List.of(operation), List.of());
    }

    private Answered<Answer.OfTxn> run(Operation.Txn txn) {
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
        Unary.answer(caller, () -> {
            store.compact(new Revision(Math.max(0, request.getRevision())));
            return CompactionResponse.newBuilder().setHeader(headers.now()).build();
        });
    }
}
