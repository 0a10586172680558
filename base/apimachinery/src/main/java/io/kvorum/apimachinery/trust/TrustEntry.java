package io.kvorum.apimachinery.trust;

import io.kvorum.model.Invariant;
import java.util.List;

/**
 * Fields of the {@link TrustCatalogue} that have the same writer, reach and effect. Immutable.
 *
 * @param resources qualified names such as {@code deployments.apps}, or {@code *} for all
 */
public record TrustEntry(List<String> resources, Writer writer, Reach reach, String effect, List<ObjectField> fields) {
    /** The least trusted party that may write a field. Administrators and controllers may write all fields. */
    public enum Writer {
        ADMINISTRATOR,
        /** A node, in the request that creates its Node. */
        REGISTRATION,
        NODE,
        /** The author of a namespaced object. */
        TENANT,
        NODE_OR_TENANT;

        public boolean includesTenants() {
            return this == TENANT || this == NODE_OR_TENANT;
        }
    }

    /** The extent of a field's effect. */
    public enum Reach {
        OBJECT,
        NAMESPACE,
        NODE,
        /** A resource that Kubernetes or K3s shares between parties by design. SECURITY.md gives the remedy. */
        SHARED,
        CLUSTER
    }

    public TrustEntry {
        resources = List.copyOf(resources);
        fields = List.copyOf(fields);
        Invariant.check(
                reach != Reach.CLUSTER || writer == Writer.ADMINISTRATOR,
                "only administrators may write fields that affect the cluster: %s",
                fields);
    }
}
