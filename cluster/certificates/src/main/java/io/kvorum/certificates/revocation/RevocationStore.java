package io.kvorum.certificates.revocation;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The revocations in the datastore. A malformed one blocks its node. Thread-safe. */
record RevocationStore(Store store) {
    static final String GENERATION = "generation";
    static final String POD_UIDS = "podUIDs";
    static final String SECRETS = "secrets";
    static final String HAS_MORE_SECRETS = "hasMoreSecrets";
    static final String JOIN_TOKEN = "joinToken";

    private static final String PREFIX = "/kvorum/revoked-nodes/";
    private static final KeyRange ALL = KeyRange.prefix(Key.of(PREFIX));

    /** Reads the local replica, which needs no quorum. */
    Map<String, RevokedNodes.Revocation> readAll(Revision at) {
        Map<String, RevokedNodes.Revocation> all = new TreeMap<>();
        for (KeyValue item : new KeyScan(store, ALL, at)) {
            ObjectNode document = NodeDocuments.parse(item);
            all.put(
                    item.key().bytes().utf8().substring(PREFIX.length()),
                    new RevokedNodes.Revocation(
                            document.path(GENERATION).asString(""),
                            document.path(POD_UIDS)
                                    .valueStream()
                                    .map(uid -> uid.asString(""))
                                    .collect(Collectors.toSet())));
        }
        return all;
    }

    WatchStream watchAfter(Revision revision) {
        return store.watch(new WatchRequest(ALL, revision.next(), false));
    }

    NodeDocuments documents() {
        return new NodeDocuments(store, PREFIX);
    }
}
