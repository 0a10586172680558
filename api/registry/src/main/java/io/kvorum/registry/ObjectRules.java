package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Defaults;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Validation;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.storage.ObjectFormat;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Defaulting and validation around a write. Thread-safe. */
final class ObjectRules {
    private final Validation validation;

    ObjectRules(Catalogue catalogue) {
        this.validation = new Validation(catalogue);
    }

    /** Applies defaults in place, then adds the fields that are always present. */
    static void fill(ObjectFormat format, ObjectNode object) {
        Defaults.apply(format.type(), format.kind(), object);
    }

    /** @throws ApiException 422 that lists all validation errors */
    void checkNew(ObjectFormat format, ObjectNode object) {
        reject(format.type(), object, validation.create(format.type(), format.kind(), object));
    }

    /** @throws ApiException 422 that lists all validation errors */
    void checkChanged(ObjectFormat format, WriteScope part, ObjectNode object, ObjectNode old) {
        ResourceType type = format.type();
        Kind kind = format.kind();
        List<Cause> problems = switch (part) {
            case OBJECT -> validation.update(type, kind, object, old);
            case EPHEMERAL_CONTAINERS -> validation.updateOfSpec(type, kind, "ephemeralcontainers", object, old);
            case RESIZE -> validation.updateOfSpec(type, kind, "resize", object, old);
            case STATUS, APPROVAL -> validation.updateOfStatus(type, kind, object, old);
            case FINALIZE, SERVER -> validation.updateOfPart(type, kind, object, old);
        };
        reject(type, object, problems);
    }

    private static void reject(ResourceType type, ObjectNode object, List<Cause> problems) {
        if (!problems.isEmpty()) {
            throw ApiException.invalid(
                    type.kind(), type.id().group(), Metadata.of(object).name(), problems);
        }
    }
}
