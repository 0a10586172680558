package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.OperationResult;

/** Converts the store's results to etcd responses. Single use, not thread-safe. */
final class KvResponses {
    private final ResponseHeader header;
    private final long revision;
    /** The revision that an operation in a transaction sees: the previous revision until the first write. */
    private long seen;

    /** @param writes whether the transaction created a new revision */
    KvResponses(ResponseHeader header, boolean writes) {
        this.header = header;
        this.revision = header.getRevision();
        this.seen = writes ? revision - 1 : revision;
    }

    RangeResponse range(OperationResult.OfRange answer) {
        return range(answer, header);
    }

    PutResponse put(OperationResult.OfPut answer) {
        return put(answer, header);
    }

    DeleteRangeResponse delete(OperationResult.OfDelete answer) {
        return delete(answer, header);
    }

    TxnResponse txn(OperationResult.OfTxn answer) {
        return txn(answer, header);
    }

    private static RangeResponse range(OperationResult.OfRange answer, ResponseHeader header) {
        RangeResponse.Builder built = RangeResponse.newBuilder()
                .setHeader(header)
                .setCount(answer.count())
                .setMore(answer.more());
        answer.items().forEach(item -> built.addKvs(ProtoConverter.item(item)));
        return built.build();
    }

    private static PutResponse put(OperationResult.OfPut answer, ResponseHeader header) {
        PutResponse.Builder built = PutResponse.newBuilder().setHeader(header);
        KeyValue previous = answer.previous();
        if (previous != null) {
            built.setPrevKv(ProtoConverter.item(previous));
        }
        return built.build();
    }

    private static DeleteRangeResponse delete(OperationResult.OfDelete answer, ResponseHeader header) {
        DeleteRangeResponse.Builder built =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(answer.deleted());
        answer.previous().forEach(item -> built.addPrevKvs(ProtoConverter.item(item)));
        return built.build();
    }

    private TxnResponse txn(OperationResult.OfTxn answer, ResponseHeader itsHeader) {
        TxnResponse.Builder built =
                TxnResponse.newBuilder().setHeader(itsHeader).setSucceeded(answer.succeeded());
        for (OperationResult one : answer.answers()) {
            built.addResponses(operation(one));
        }
        return built.build();
    }

    /** As in etcd, headers inside a transaction contain only the revision. */
    private ResponseOp operation(OperationResult answer) {
        return switch (answer) {
            case OperationResult.OfRange range ->
                ResponseOp.newBuilder()
                        .setResponseRange(range(range, inner(seen)))
                        .build();
            case OperationResult.OfPut put -> {
                seen = revision;
                yield ResponseOp.newBuilder()
                        .setResponsePut(put(put, inner(seen)))
                        .build();
            }
            case OperationResult.OfDelete delete -> {
                seen = delete.deleted() > 0 ? revision : seen;
                yield ResponseOp.newBuilder()
                        .setResponseDeleteRange(delete(delete, inner(seen)))
                        .build();
            }
            case OperationResult.OfTxn txn ->
                ResponseOp.newBuilder()
                        .setResponseTxn(txn(txn, ResponseHeader.getDefaultInstance()))
                        .build();
        };
    }

    private static ResponseHeader inner(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    /** Returns true if the result includes a write. */
    static boolean writes(OperationResult answer) {
        return switch (answer) {
            case OperationResult.OfRange ignored -> false;
            case OperationResult.OfPut ignored -> true;
            case OperationResult.OfDelete delete -> delete.deleted() > 0;
            case OperationResult.OfTxn txn -> txn.answers().stream().anyMatch(KvResponses::writes);
        };
    }
}
