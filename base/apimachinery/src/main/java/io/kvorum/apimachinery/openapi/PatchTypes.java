package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.List;

/** The patch types that an operation accepts, from which {@code kubectl apply} chooses. Stateless. */
final class PatchTypes {
    private static final List<String> ALL = List.of(
            "application/json-patch+json",
            "application/merge-patch+json",
            "application/strategic-merge-patch+json",
            "application/apply-patch+yaml");
    /** The patch types of custom resources. Strategic merge patch is excluded because their lists have no merge keys. */
    private static final List<String> OF_CUSTOM_RESOURCES =
            List.of("application/json-patch+json", "application/merge-patch+json", "application/apply-patch+yaml");

    private PatchTypes() {}

    static List<String> of(Operation operation, Catalogue catalogue) {
        boolean isCustom = catalogue
                .schema(operation.responseSchema())
                .filter(schema -> schema.keeps() != Keeps.VALUES)
                .isPresent();
        return isCustom ? OF_CUSTOM_RESOURCES : ALL;
    }
}
