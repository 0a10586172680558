package io.kvorum.certificates.revocation;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Collects the revocations in a datastore or snapshot, and the identity of its cluster. Not thread-safe. */
public final class StoredRevocations {
    private static final String SYSTEM_NAMESPACE = "/registry/namespaces/kube-system";

    /** Matches the field in JSON, and after its tag and length in protobuf. */
    private static final Pattern UID = Pattern.compile("(?:\"uid\":\"|\\*\\$)([-0-9a-f]{36})");

    private final SortedMap<String, ObjectNode> documents = new TreeMap<>();
    private String cluster = "";

    /** Reads the local replica, which needs no quorum. */
    public static StoredRevocations in(Store store, Revision at) {
        var found = new StoredRevocations();
        for (KeyRange range : List.of(KeyRange.single(Key.of(SYSTEM_NAMESPACE)), RevocationStore.ALL)) {
            new KeyScan(store, range, at).forEach(found::add);
        }
        return found;
    }

    /** Takes any record. A later one of the same key replaces the earlier one. */
    public void add(KeyValue item) {
        String key = item.key().bytes().utf8();
        if (key.startsWith(RevocationStore.PREFIX)) {
            documents.put(key.substring(RevocationStore.PREFIX.length()), RevocationStore.parse(item));
        } else if (key.equals(SYSTEM_NAMESPACE)) {
            Matcher uid = UID.matcher(item.value().utf8());
            cluster = uid.find() ? uid.group(1) : "";
        }
    }

    /** Returns the UID of kube-system; empty if the namespace is missing or encrypted. */
    String cluster() {
        return cluster;
    }

    SortedMap<String, ObjectNode> documents() {
        return documents;
    }
}
