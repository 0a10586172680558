package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersionResource;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * How to delete, as the wire's {@code DeleteOptions} says.
 *
 * @param graceSeconds null for the kind's own
 * @param propagation Orphan, Background or Foreground; empty for the kind's own
 * @param uid the object must have it; empty for any
 * @param resourceVersion the object must stand at it; empty for any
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

    /** Names the kind where other conflicts name the resource, as upstream does. */
    private static ApiException conflict(ObjectPath path, String why) {
        GroupVersionResource id = path.type().id();
        return ApiException.conflict(
                new GroupVersionResource(id.group(), id.version(), path.type().kind()), path.name(), why);
    }
}
