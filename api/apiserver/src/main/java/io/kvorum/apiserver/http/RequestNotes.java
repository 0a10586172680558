package io.kvorum.apiserver.http;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Facts that the stages collect about a request for auditing, logging and metrics. Used by the request's thread. */
public final class RequestNotes {
    private final SortedMap<String, String> annotations = new TreeMap<>();
    private String objectName = "";
    private String impersonator = "";
    private long waitedNanos;

    /** @param key the annotation key, such as {@code authorization.k8s.io/decision}; a later value replaces an earlier one */
    public void annotate(String key, String value) {
        annotations.put(key, value);
    }

    public SortedMap<String, String> annotations() {
        return Collections.unmodifiableSortedMap(annotations);
    }

    /** Records the name of a created object, which is not in the URL. */
    public void nameObject(String name) {
        objectName = name;
    }

    /** Empty if not recorded. */
    public String objectName() {
        return objectName;
    }

    public void impersonatedBy(String user) {
        impersonator = user;
    }

    /** The authenticated user of a request that impersonates another one; otherwise empty. */
    public String impersonator() {
        return impersonator;
    }

    /** Adds time in a flow control queue or an admission webhook, which does not count towards the server's latency objective. */
    public void addWait(long nanos) {
        waitedNanos += nanos;
    }

    public long waitedNanos() {
        return waitedNanos;
    }
}
