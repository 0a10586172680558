package io.kvorum.etcdserver.service;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ProtoConverter;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Converts etcd requests to store operations, and rejects malformed ones. Stateless. */
final class KvRequests {
    /** etcd's default of {@code --max-txn-ops}. */
    private static final int MAX_OPERATIONS = 128;

    private KvRequests() {}

    static Operation.Range range(RangeRequest request) {
        rejectEmpty(request.getKey());
        return new Operation.Range(
                ProtoConverter.range(request.getKey(), request.getRangeEnd()),
                new Revision(Math.max(0, request.getRevision())),
                Math.max(0, request.getLimit()),
                order(request.getSortOrder()),
                target(request.getSortTarget()),
                request.getKeysOnly(),
                request.getCountOnly(),
                new Operation.RevisionFilter(
                        request.getMinModRevision(),
                        request.getMaxModRevision(),
                        request.getMinCreateRevision(),
                        request.getMaxCreateRevision()));
    }

    private static void rejectEmpty(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdError.EMPTY_KEY.exception();
        }
    }

    private static Operation.SortOrder order(RangeRequest.SortOrder order) {
        return switch (order) {
            case NONE -> Operation.SortOrder.NONE;
            case ASCEND -> Operation.SortOrder.ASCENDING;
            case DESCEND -> Operation.SortOrder.DESCENDING;
            case UNRECOGNIZED -> throw EtcdError.INVALID_SORT.exception();
        };
    }

    private static Operation.SortTarget target(RangeRequest.SortTarget target) {
        return switch (target) {
            case KEY -> Operation.SortTarget.KEY;
            case VERSION -> Operation.SortTarget.VERSION;
            case CREATE -> Operation.SortTarget.CREATED;
            case MOD -> Operation.SortTarget.MODIFIED;
            case VALUE -> Operation.SortTarget.VALUE;
            case UNRECOGNIZED -> throw EtcdError.INVALID_SORT.exception();
        };
    }

    static Operation.Put put(PutRequest request) {
        rejectEmpty(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw EtcdError.VALUE_PROVIDED.exception();
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw EtcdError.LEASE_PROVIDED.exception();
        }
        return new Operation.Put(
                new Key(ProtoConverter.bytes(request.getKey())),
                ProtoConverter.bytes(request.getValue()),
                new LeaseId(request.getLease()),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    static Operation.DeleteRange delete(DeleteRangeRequest request) {
        rejectEmpty(request.getKey());
        return new Operation.DeleteRange(
                ProtoConverter.range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    static Operation.Txn txn(TxnRequest request) {
        return txn(request, MAX_OPERATIONS);
    }

    /** Returns true if the transaction only reads local data. One that only compares needs a quorum, because clients check locks so. */
    static boolean isSerializable(TxnRequest request) {
        return (request.getCompareCount() == 0 || request.getSuccessCount() + request.getFailureCount() > 0)
                && Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                        .allMatch(operation -> operation.hasRequestRange()
                                && operation.getRequestRange().getSerializable());
    }

    private static Operation.Txn txn(TxnRequest request, int most) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (longest > most) {
            throw EtcdError.TOO_MANY_OPERATIONS.exception();
        }
        return new Operation.Txn(
                request.getCompareList().stream().map(KvRequests::compare).toList(),
                operations(request.getSuccessList(), most - longest),
                operations(request.getFailureList(), most - longest));
    }

    private static List<Operation> operations(List<RequestOp> requests, int most) {
        List<Operation> operations = new ArrayList<>(requests.size());
        for (RequestOp request : requests) {
            operations.add(
                    switch (request.getRequestCase()) {
                        case REQUEST_RANGE -> range(request.getRequestRange());
                        case REQUEST_PUT -> put(request.getRequestPut());
                        case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
                        case REQUEST_TXN -> txn(request.getRequestTxn(), most);
                        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
                    });
        }
        return operations;
    }

    private static Compare compare(io.etcd.jetcd.api.Compare request) {
        rejectEmpty(request.getKey());
        var range = ProtoConverter.range(request.getKey(), request.getRangeEnd());
        var relation = relation(request.getResult());
        return switch (request.getTarget()) {
            case VERSION, UNRECOGNIZED ->
                new Compare.OfNumber(range, Compare.Target.VERSION, relation, request.getVersion());
            case CREATE -> new Compare.OfNumber(range, Compare.Target.CREATED, relation, request.getCreateRevision());
            case MOD -> new Compare.OfNumber(range, Compare.Target.MODIFIED, relation, request.getModRevision());
            case VALUE -> new Compare.OfValue(range, relation, ProtoConverter.bytes(request.getValue()));
            case LEASE -> new Compare.OfNumber(range, Compare.Target.LEASE, relation, request.getLease());
        };
    }

    private static Compare.Relation relation(io.etcd.jetcd.api.Compare.CompareResult result) {
        return switch (result) {
            case EQUAL, UNRECOGNIZED -> Compare.Relation.EQUAL;
            case GREATER -> Compare.Relation.GREATER;
            case LESS -> Compare.Relation.LESS;
            case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
        };
    }
}
