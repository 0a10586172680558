package io.kvorum.externaletcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.OperationResult;

/** Converts etcd's responses to the store's results. Stateless. */
final class EtcdResponses {
    private EtcdResponses() {}

    private static Bytes bytes(ByteString text) {
        return Bytes.wrap(text.toByteArray());
    }

    static KeyValue item(io.etcd.jetcd.api.KeyValue item) {
        return new KeyValue(
                new Key(bytes(item.getKey())),
                bytes(item.getValue()),
                new Revision(item.getCreateRevision()),
                new Revision(item.getModRevision()),
                item.getVersion(),
                new LeaseId(item.getLease()));
    }

    static Event event(io.etcd.jetcd.api.Event event) {
        return new Event(
                event.getType() == io.etcd.jetcd.api.Event.EventType.DELETE ? Event.Type.DELETE : Event.Type.PUT,
                item(event.getKv()),
                event.hasPrevKv() ? item(event.getPrevKv()) : null);
    }

    static OperationResult.OfRange range(RangeResponse answer) {
        return new OperationResult.OfRange(
                answer.getKvsList().stream().map(EtcdResponses::item).toList(), answer.getCount(), answer.getMore());
    }

    static OperationResult.OfTxn txn(TxnResponse answer) {
        return new OperationResult.OfTxn(
                answer.getSucceeded(),
                answer.getResponsesList().stream().map(EtcdResponses::operation).toList());
    }

    private static OperationResult operation(ResponseOp answer) {
        return switch (answer.getResponseCase()) {
            case RESPONSE_RANGE -> range(answer.getResponseRange());
            case RESPONSE_PUT -> put(answer.getResponsePut());
            case RESPONSE_DELETE_RANGE -> delete(answer.getResponseDeleteRange());
            case RESPONSE_TXN -> txn(answer.getResponseTxn());
            case RESPONSE_NOT_SET -> throw new IllegalStateException("etcd returned an empty response to an operation");
        };
    }

    private static OperationResult.OfPut put(PutResponse answer) {
        return new OperationResult.OfPut(answer.hasPrevKv() ? item(answer.getPrevKv()) : null);
    }

    private static OperationResult.OfDelete delete(DeleteRangeResponse answer) {
        return new OperationResult.OfDelete(
                answer.getDeleted(),
                answer.getPrevKvsList().stream().map(EtcdResponses::item).toList());
    }
}
