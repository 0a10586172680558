package io.kvorum.externaletcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;

/** Converts the store's operations to etcd's requests. Stateless. */
final class EtcdRequests {
    /** As a range end, it means no upper bound. As a range start, it is the smallest possible key. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    private EtcdRequests() {}

    /** Wraps the bytes without copying them, because the store's bytes are immutable. */
    static ByteString text(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asReadOnlyBuffer());
    }

    static ByteString begin(KeyRange range) {
        return range.start().isEmpty() ? ZERO : text(range.start());
    }

    /** Returns the range end, which is empty for a single key. */
    static ByteString end(KeyRange range) {
        Bytes end = range.end();
        if (end == null) {
            return ZERO;
        }
        return range.isSingle() ? ByteString.EMPTY : text(end);
    }

    static RangeRequest range(Operation.Range range, boolean isSerializable) {
        return RangeRequest.newBuilder()
                .setKey(begin(range.range()))
                .setRangeEnd(end(range.range()))
                .setRevision(range.at().value())
                .setLimit(range.limit())
                .setSortOrder(
                        switch (range.order()) {
                            case NONE -> RangeRequest.SortOrder.NONE;
                            case ASCENDING -> RangeRequest.SortOrder.ASCEND;
                            case DESCENDING -> RangeRequest.SortOrder.DESCEND;
                        })
                .setSortTarget(
                        switch (range.target()) {
                            case KEY -> RangeRequest.SortTarget.KEY;
                            case VERSION -> RangeRequest.SortTarget.VERSION;
                            case CREATED -> RangeRequest.SortTarget.CREATE;
                            case MODIFIED -> RangeRequest.SortTarget.MOD;
                            case VALUE -> RangeRequest.SortTarget.VALUE;
                        })
                .setKeysOnly(range.keysOnly())
                .setCountOnly(range.countOnly())
                .setMinModRevision(range.filter().minModified())
                .setMaxModRevision(range.filter().maxModified())
                .setMinCreateRevision(range.filter().minCreated())
                .setMaxCreateRevision(range.filter().maxCreated())
                .setSerializable(isSerializable)
                .build();
    }

    static TxnRequest txn(Operation.Txn txn) {
        TxnRequest.Builder built = TxnRequest.newBuilder();
        txn.compares().forEach(compare -> built.addCompare(compare(compare)));
        txn.success().forEach(operation -> built.addSuccess(operation(operation)));
        txn.failure().forEach(operation -> built.addFailure(operation(operation)));
        return built.build();
    }

    private static RequestOp operation(Operation operation) {
        RequestOp.Builder built = RequestOp.newBuilder();
        return switch (operation) {
            case Operation.Range range ->
                built.setRequestRange(range(range, false)).build();
            case Operation.Put put -> built.setRequestPut(put(put)).build();
            case Operation.DeleteRange delete ->
                built.setRequestDeleteRange(delete(delete)).build();
            case Operation.Txn txn -> built.setRequestTxn(txn(txn)).build();
        };
    }

    private static PutRequest put(Operation.Put put) {
        return PutRequest.newBuilder()
                .setKey(text(put.key().bytes()))
                .setValue(text(put.value()))
                .setLease(put.lease().value())
                .setPrevKv(put.wantsPrevious())
                .setIgnoreValue(put.keepsValue())
                .setIgnoreLease(put.keepsLease())
                .build();
    }

    private static DeleteRangeRequest delete(Operation.DeleteRange delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(begin(delete.range()))
                .setRangeEnd(end(delete.range()))
                .setPrevKv(delete.wantsPrevious())
                .build();
    }

    private static io.etcd.jetcd.api.Compare compare(Compare compare) {
        io.etcd.jetcd.api.Compare.Builder built = io.etcd.jetcd.api.Compare.newBuilder()
                .setKey(begin(compare.range()))
                .setRangeEnd(end(compare.range()))
                .setResult(
                        switch (compare.relation()) {
                            case EQUAL -> CompareResult.EQUAL;
                            case NOT_EQUAL -> CompareResult.NOT_EQUAL;
                            case GREATER -> CompareResult.GREATER;
                            case LESS -> CompareResult.LESS;
                        });
        return switch (compare) {
            case Compare.OfValue value ->
                built.setTarget(CompareTarget.VALUE)
                        .setValue(text(value.expected()))
                        .build();
            case Compare.OfNumber number -> number(built, number).build();
        };
    }

    private static io.etcd.jetcd.api.Compare.Builder number(
            io.etcd.jetcd.api.Compare.Builder built, Compare.OfNumber number) {
        return switch (number.target()) {
            case VERSION -> built.setTarget(CompareTarget.VERSION).setVersion(number.expected());
            case CREATED -> built.setTarget(CompareTarget.CREATE).setCreateRevision(number.expected());
            case MODIFIED -> built.setTarget(CompareTarget.MOD).setModRevision(number.expected());
            case LEASE -> built.setTarget(CompareTarget.LEASE).setLease(number.expected());
        };
    }
}
