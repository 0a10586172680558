package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import org.jspecify.annotations.Nullable;

/** Copies object metadata without a builder, which would copy every nested object. Pure functions. */
public final class Metadata {
    private Metadata() {}

    /**
     * Returns a copy that has its own labels and annotations and shares all other fields. It omits the managed fields, so the API server
     * keeps the stored ones.
     */
    public static ObjectMeta copy(@Nullable ObjectMeta given) {
        ObjectMeta copy = new ObjectMeta();
        if (given == null) {
            return copy;
        }
        copy.setNamespace(given.getNamespace());
        copy.setName(given.getName());
        copy.setGenerateName(given.getGenerateName());
        copy.setUid(given.getUid());
        copy.setResourceVersion(given.getResourceVersion());
        copy.setGeneration(given.getGeneration());
        copy.setCreationTimestamp(given.getCreationTimestamp());
        copy.setDeletionTimestamp(given.getDeletionTimestamp());
        copy.setDeletionGracePeriodSeconds(given.getDeletionGracePeriodSeconds());
        copy.setOwnerReferences(given.getOwnerReferences());
        copy.setFinalizers(given.getFinalizers());

        copy.setLabels(PodTemplates.copy(given.getLabels()));
        copy.setAnnotations(PodTemplates.copy(given.getAnnotations()));
        return copy;
    }
}
