package io.kvorum.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the memory use of an object that an informer is about to store. A Secret's data is removed; readers get the data from the API
 * server. An object shares equal parts with its previous version, or else with the last object processed, which often has the same
 * template. Not thread-safe.
 */
final class InformerTransform {
    private @Nullable HasMetadata last;

    /** @param known the stored version of the same object */
    void apply(HasMetadata object, @Nullable HasMetadata known) {
        if (object instanceof Secret secret) {
            secret.setData(Map.of());
            secret.getMetadata()
                    .getAnnotations()
                    .keySet()
                    .removeIf(name -> !name.startsWith("kubernetes.io/service-account."));
        }
        Deduplication.apply(object, known == null ? last : known);
        last = object;
    }
}
