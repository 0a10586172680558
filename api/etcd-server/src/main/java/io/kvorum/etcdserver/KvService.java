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
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.Allowance;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Answered;
import io.kvorum.store.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** etcd's KV service. Thread-safe; calls other than {@link #put} block. */
final class KvService extends KVGrpc.KVImplBase {
    private final EmbeddedStore store;
    private final Headers headers;
    private final Gate gate;
    private final Executor waiting;

    /** @param waiting runs puts that have to wait */
    KvService(EmbeddedStore store, Headers headers, Gate gate, Executor waiting) {
        this.waiting = waiting;
        this.store = store;
        this.headers = headers;
        this.gate = gate;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
        Unary.answer(caller, () -> {
            Operation.Range range = Requests.range(request);
            gate.pass().reads(range.range());
            Answered<Answer.OfRange> answered =
                    store.range(range, request.getSerializable() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE);
            return new Answers(headers.at(answered.revision()), false).range(answered.answer());
        });
    }

    /** Runs on a network thread without blocking it: handing a put to another thread costs a fifth more CPU time. */
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
        Unary.answerLater(caller, () -> {
            Operation.Put put = Requests.put(request);
            Optional<CompletableFuture<Answered<Answer.OfTxn>>> begun =
                    gate.isOpen() ? store.putWithoutWaiting(put) : Optional.empty();
            return begun.orElseGet(() -> CompletableFuture.supplyAsync(
                            () -> run(alone(put)), Context.currentContextExecutor(waiting)))
                    .thenApply(this::putAnswer);
        });
    }

    private PutResponse putAnswer(Answered<Answer.OfTxn> answered) {
        Answer.OfPut put = (Answer.OfPut) answered.answer().answers().getFirst();
        return new Answers(headers.at(answered.revision()), true).put(put);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
        Unary.answer(caller, () -> {
            Answered<Answer.OfTxn> answered = run(alone(Requests.delete(request)));
            Answer.OfDelete delete =
                    (Answer.OfDelete) answered.answer().answers().getFirst();
            return new Answers(headers.at(answered.revision()), true).delete(delete);
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
        Unary.answer(caller, () -> {
            Operation.Txn txn = Requests.txn(request);
            Answered<Answer.OfTxn> answered = Requests.isSerializable(request) ? readLocally(txn) : run(txn);
            return new Answers(headers.at(answered.revision()), Answers.writes(answered.answer()))
                    .txn(answered.answer());
        });
    }

    /** All reads use one revision. */
    private Answered<Answer.OfTxn> readLocally(Operation.Txn txn) {
        gate.pass().runs(txn);
        Revision now = store.revision();
        List<Answer> answers = new ArrayList<>();
        for (Operation operation : txn.success()) {
            Operation.Range range = Requests.at((Operation.Range) operation, now);
            answers.add(store.range(range, Consistency.SERIALIZABLE).answer());
        }
        return new Answered<>(now, new Answer.OfTxn(true, answers));
    }

    private static Operation.Txn alone(Operation operation) {
        return new Operation.Txn(List.of(), List.of(operation), List.of());
    }

    private Answered<Answer.OfTxn> run(Operation.Txn txn) {
        return store.txn(txn, gate.pass().runs(txn).allowance());
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
        Unary.answer(caller, () -> {
            Allowance allowance = gate.pass().isRoot().allowance();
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
