package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;

/**
 * The expected type of a request body.
 *
 * @param schema the schema's name in the catalogue
 * @param takesAnyVersion whether the body's apiVersion is ignored, as for DeleteOptions, which every group accepts
 */
public record Target(GroupVersionKind kind, String schema, boolean takesAnyVersion) {
    public static Target of(ResourceType type) {
        return new Target(type.groupVersionKind(), type.schema(), false);
    }

    public static Target of(GroupVersionKind kind, String schema) {
        return new Target(kind, schema, false);
    }

    /** DeleteOptions, which clients send with any apiVersion. */
    public static Target deleteOptions() {
        return new Target(
                new GroupVersionKind("", "v1", "DeleteOptions"),
                "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions",
                true);
    }
}
