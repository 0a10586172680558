package io.kvorum.apiserver.admission.request;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.authn.Caller;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * An operation on an object that is about to be stored.
 *
 * @param type in the requested version
 * @param subresource empty for the object itself
 * @param name empty for a create whose name is not generated yet, and for the deletion of a collection
 * @param object the new object, which plugins may mutate in place; null for a delete
 * @param old the previous object, read-only; null for a create. For a delete it may be in another version than the type's, because few
 *     plugins read more than its metadata
 */
public record AdmissionRequest(
        Operation operation,
        ResourceType type,
        String subresource,
        String namespace,
        String name,
        @Nullable ObjectNode object,
        @Nullable ObjectNode old,
        Caller caller,
        AdmissionContext context) {
    /** Returns this request for another API version of the resource. */
    public AdmissionRequest as(ResourceType other, @Nullable ObjectNode newObject, @Nullable ObjectNode oldObject) {
        return new AdmissionRequest(
                operation, other, subresource, namespace, name, newObject, oldObject, caller, context);
    }

    /** Returns the object's name. Unlike {@link #name}, it is also set for each object of a deleted collection. */
    public String objectName() {
        return name.isEmpty() && old != null ? Tree.text(old, "metadata", "name") : name;
    }

    /** Returns the object's name as a rejection message shows it. */
    public String displayName() {
        if (!name.isEmpty()) {
            return name;
        }
        return object == null ? "Unknown" : Tree.text(object, "metadata", "generateName");
    }

    public boolean isDryRun() {
        return context.options().isDryRun();
    }

    /** The admission operation. CONNECT covers exec, attach, port-forward and proxy. */
    public enum Operation {
        CREATE,
        UPDATE,
        DELETE,
        CONNECT
    }
}
