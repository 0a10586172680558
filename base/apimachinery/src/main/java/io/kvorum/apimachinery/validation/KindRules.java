package io.kvorum.apimachinery.validation;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The validation rules that are specific to one resource kind, in addition to metadata and schema validation. */
public interface KindRules {
    KindRules NONE = (object, problems) -> {};

    /** Validates every new or updated object. An update may keep errors that the stored object already has. */
    void check(ObjectNode object, ValidationErrors problems);

    /** Validates only new objects. */
    default void checkNew(ObjectNode object, ValidationErrors problems) {}

    /** Validates the changes of an update, such as to immutable fields. */
    default void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {}

    /** Restricts changes of the metadata, which every update and every subresource can make. */
    default void checkMetadataChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {}

    /** Validates a write to the status subresource. */
    default void checkStatus(ObjectNode object, ValidationErrors problems) {}

    /** Validates the changes of a write to the status subresource. */
    default void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {}

    /** Validates the changes of a subresource that writes part of the spec. */
    default void checkPart(String subresource, ObjectNode object, ObjectNode before, ValidationErrors problems) {}

    /**
     * Adds the warnings for a valid create or update of the object itself.
     *
     * @param before null for a new object
     */
    default void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {}

    /** Adds the warnings for a valid update of the status. */
    default void warnOfStatus(ObjectNode object, ObjectNode before, List<String> warnings) {}

    /**
     * Evaluates user-defined CEL rules on a create, update or status update. Runs last, and may assume that fields have their types
     * unless there are errors already.
     *
     * @param before null for a new object
     */
    default void checkExpressions(ObjectNode object, @Nullable ObjectNode before, ValidationErrors problems) {}
}
