package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.ObjectVersions;
import io.kvorum.kinds.Defaults;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ScalePaths;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a request to the API versions that webhooks and policies expect, and converts the mutated objects back. A write to the scale
 * subresource is presented as a Scale, although the parent object is written. Not thread-safe.
 */
public final class RequestVersions {
    private final AdmissionRequest asked;
    private final Kinds kinds;

    public RequestVersions(AdmissionRequest asked, Kinds kinds) {
        this.asked = asked;
        this.kinds = kinds;
    }

    /** Returns the current request in the given API version. The caller must not modify its objects. */
    public AdmissionRequest seenAs(ResourceType type) {
        if (isScale()) {
            ScalePaths paths = kinds.of(asked.type()).scale();
            ObjectNode object = asked.object();
            ObjectNode old = asked.old();
            return asked.as(type, object == null ? null : paths.scale(object), old == null ? null : paths.scale(old));
        }
        return asked.as(
                type,
                converted(asked.object(), type, asked.context().objectVersions()),
                converted(asked.old(), type, asked.context().oldVersions()));
    }

    private boolean isScale() {
        return asked.subresource().equals("scale");
    }

    private @Nullable ObjectNode converted(@Nullable ObjectNode object, ResourceType to, ObjectVersions versions) {
        if (object == null
                || !isWhole(object, asked.type())
                || Tree.text(object, "apiVersion").equals(to.groupVersion().apiVersion())) {
            return object;
        }
        try {
            return versions.in(to, object, asked.type(), kinds);
        } catch (ApiException e) {
            if (asked.operation() == Operation.DELETE) {
                // An object that can no longer be converted must still be deletable.
                return object;
            }
            throw e;
        }
    }

    /**
     * Returns true if the object has the resource's own kind. A subresource may have another kind, such as Binding, which is the same in
     * all versions.
     */
    private static boolean isWhole(ObjectNode object, ResourceType type) {
        return Tree.text(object, "kind").equals(type.kind());
    }

    /**
     * Puts a mutated object into the request.
     *
     * @param changed the mutated result of {@link #seenAs}
     * @return whether the request's object changed
     */
    public boolean replace(ObjectNode changed, ResourceType seen) {
        ObjectNode object = Objects.requireNonNull(asked.object(), "the request has no object to mutate");
        ObjectNode after = returned(changed, seen, object);
        if (after.equals(object)) {
            return false;
        }
        object.removeAll();
        object.setAll(after);
        return true;
    }

    /** Normalizes a mutated object to its schema and converts it back to the request's API version. */
    private ObjectNode returned(ObjectNode changed, ResourceType seen, ObjectNode object) {
        if (isScale()) {
            ObjectNode scaled = object.deepCopy();
            kinds.of(asked.type()).scale().put(scaled, Tree.at(changed, "spec", "replicas"));
            return scaled;
        }
        if (!isWhole(changed, seen)) {
            return changed;
        }
        ObjectNode whole = new ObjectCodec(kinds, Limits.UPSTREAM)
                .conform(changed, DecodeTarget.of(seen), FieldValidation.IGNORE)
                .object();
        Defaults.apply(seen, kinds.of(seen), whole);
        return seen.equals(asked.type())
                ? whole
                : asked.context().objectVersions().back(whole, seen, asked.type(), kinds);
    }
}
