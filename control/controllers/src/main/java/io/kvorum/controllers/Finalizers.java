package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ObjectApi;
import java.util.ArrayList;
import java.util.List;

/** Adds and removes finalizers, provided that the object has not changed since it was read. Thread-safe. */
public final class Finalizers {
    private Finalizers() {}

    public static boolean has(HasMetadata object, String finalizer) {
        return object.getMetadata().getFinalizers().contains(finalizer);
    }

    public static boolean isHeldBy(HasMetadata object, String finalizer) {
        return object.getMetadata().getDeletionTimestamp() != null && has(object, finalizer);
    }

    public static void add(ObjectApi api, HasMetadata object, String finalizer) {
        List<String> all = new ArrayList<>(object.getMetadata().getFinalizers());
        all.add(finalizer);
        MetadataPatch.replace(api, object, "finalizers", all);
    }

    public static void remove(ObjectApi api, HasMetadata object, String finalizer) {
        List<String> rest = new ArrayList<>(object.getMetadata().getFinalizers());
        rest.remove(finalizer);
        MetadataPatch.replace(api, object, "finalizers", rest);
    }
}
