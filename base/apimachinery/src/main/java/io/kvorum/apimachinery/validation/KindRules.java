package io.kvorum.apimachinery.validation;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The rules of one kind, beyond metadata and schema. */
public interface KindRules {
    KindRules NONE = (object, problems) -> {};

    /** What holds for every object of the kind, new or changed; a stored one that breaks it may keep what is wrong with it. */
    void check(ObjectNode object, Problems problems);

    /** What holds for new objects alone. */
    default void checkNew(ObjectNode object, Problems problems) {}

    /** What may not change. */
    default void checkChange(ObjectNode object, ObjectNode before, Problems problems) {}

    /** Restricts changes of the metadata, which every update and every subresource can make. */
    default void checkMetadataChange(ObjectNode object, ObjectNode before, Problems problems) {}

    /** What holds for a status that is written through its own URL. */
    default void checkStatus(ObjectNode object, Problems problems) {}

    /** What may not change in such a status. */
    default void checkStatusChange(ObjectNode object, ObjectNode before, Problems problems) {}

    /** What may not change through a subresource that writes a part of the spec. */
    default void checkPart(String subresource, ObjectNode object, ObjectNode before, Problems problems) {}

    /**
     * Adds the warnings for a valid create or update of the object itself.
     *
     * @param before null for a new object
     */
    default void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {}

    /** Adds the warnings for a valid update of the status. */
    default void warnOfStatus(ObjectNode object, ObjectNode before, List<String> warnings) {}

    /**
     * What users' expressions ask of an object, new or changed, or of its status. Comes last, and may presume that fields have their
     * types unless there are problems already.
     *
     * @param before null for a new object
     */
    default void checkExpressions(ObjectNode object, @Nullable ObjectNode before, Problems problems) {}
}
