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
import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;

/** Converts etcd's responses to the store's results. Stateless. */
final class Answers {
    private Answers() {}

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

    static Answer.OfRange range(RangeResponse answer) {
        return new Answer.OfRange(
                answer.getKvsList().stream().map(Answers::item).toList(), answer.getCount(), answer.getMore());
    }

    static Answer.OfTxn txn(TxnResponse answer) {
        return new Answer.OfTxn(
                answer.getSucceeded(),
                answer.getResponsesList().stream().map(Answers::operation).toList());
    }

    private static Answer operation(ResponseOp answer) {
        return switch (answer.getResponseCase()) {
            case RESPONSE_RANGE -> range(answer.getResponseRange());
            case RESPONSE_PUT -> put(answer.getResponsePut());
            case RESPONSE_DELETE_RANGE -> delete(answer.getResponseDeleteRange());
            case RESPONSE_TXN -> txn(answer.getResponseTxn());
            case RESPONSE_NOT_SET -> throw new IllegalStateException("etcd returned an empty response to an operation");
        };
    }

    private static Answer.OfPut put(PutResponse answer) {
        return new Answer.OfPut(answer.hasPrevKv() ? item(answer.getPrevKv()) : null);
    }

    private static Answer.OfDelete delete(DeleteRangeResponse answer) {
        return new Answer.OfDelete(
                answer.getDeleted(),
                answer.getPrevKvsList().stream().map(Answers::item).toList());
    }
}
