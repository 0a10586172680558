package io.kvorum.registry.request;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersionResource;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code DeleteOptions} of a request.
 *
 * @param graceSeconds null for the kind's default
 * @param propagation Orphan, Background or Foreground; empty for the kind's default
 * @param uid precondition; empty for none
 * @param resourceVersion precondition; empty for none
 */
public record DeleteOptions(@Nullable Long graceSeconds, String propagation, String uid, String resourceVersion) {
    public static final DeleteOptions PLAIN = new DeleteOptions(null, "", "", "");

    /** @throws io.kvorum.apimachinery.status.ApiException 409 when the object is not the one that is meant */
    public void checkPreconditions(ObjectPath path, ObjectNode object) {
        Metadata metadata = Metadata.of(object);
        if (!uid.isEmpty() && !uid.equals(metadata.uid())) {
            throw conflict(
                    path,
                    ("the UID in the precondition (%s) does not match the UID in record (%s)."
                                    + " The object might have been deleted and then recreated")
                            .formatted(uid, metadata.uid()));
        }
        if (!resourceVersion.isEmpty() && !resourceVersion.equals(metadata.resourceVersion())) {
            throw conflict(
                    path,
                    ("the ResourceVersion in the precondition (%s) does not match the ResourceVersion in record (%s)."
                                    + " The object might have been modified")
                            .formatted(resourceVersion, metadata.resourceVersion()));
        }
    }

    /** Returns a conflict error that names the kind, as upstream does here. Other conflict errors name the resource. */
    private static ApiException conflict(ObjectPath path, String why) {
        GroupVersionResource id = path.type().id();
        return ApiException.conflict(
                new GroupVersionResource(id.group(), id.version(), path.type().kind()), path.name(), why);
    }
}
