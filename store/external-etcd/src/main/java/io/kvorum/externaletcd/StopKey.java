package io.kvorum.externaletcd;

import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.kvorum.model.Key;

/** A key whose presence stops the store; see {@link ExternalEtcd#stopIfPresent}. */
record StopKey(Key key, String reason) {
    /** Wraps a transaction in one that succeeds only if the key does not exist. */
    TxnRequest guard(TxnRequest txn) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(EtcdRequests.text(key.bytes()))
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                .build();
    }
}
