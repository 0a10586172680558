package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;

/**
 * The expected type of a request body.
 *
 * @param schema the schema's name in the catalogue
 * @param takesAnyVersion whether the body's apiVersion is ignored, as for DeleteOptions, which every group accepts
 */
public record DecodeTarget(GroupVersionKind kind, String schema, boolean takesAnyVersion) {
    public static DecodeTarget of(ResourceType type) {
        return new DecodeTarget(type.groupVersionKind(), type.schema(), false);
    }

    public static DecodeTarget of(GroupVersionKind kind, String schema) {
        return new DecodeTarget(kind, schema, false);
    }

    /** DeleteOptions, which clients send with any apiVersion. */
    public static DecodeTarget deleteOptions() {
        return new DecodeTarget(
                new GroupVersionKind("", "v1", "DeleteOptions"),
                "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions",
                true);
    }
}
