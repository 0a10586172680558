package io.kvorum.testcluster.request;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of a cluster that one test uses: the whole cluster, or a namespace. Immutable.
 *
 * @param token the administrator's bearer token in this scope's kubeconfig
 * @param parent the scope from which this one was created; null for the whole cluster
 */
public record Scope(
        String token, String namespace, @Nullable Scope parent) {
    public static Scope ofCluster() {
        return new Scope(UUID.randomUUID().toString(), "default", null);
    }

    public Scope newNamespace() {
        return new Scope(
                UUID.randomUUID().toString(),
                "test-" + UUID.randomUUID().toString().substring(24),
                this);
    }

    public boolean isCluster() {
        return parent == null;
    }

    /** Returns true if this is the other scope, or was created from it. */
    public boolean isWithin(Scope other) {
        return equals(other) || (parent != null && parent.isWithin(other));
    }

    @Override
    public String toString() {
        return "Scope[" + namespace + "]";
    }
}
