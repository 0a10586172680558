package io.kvorum.apimachinery.table;

import io.kvorum.apimachinery.status.ApiException;

/** The {@code includeObject} parameter, which selects how much of each object its table row includes. */
public enum IncludeObject {
    NONE,
    METADATA,
    OBJECT;

    /** @throws ApiException 400 for an unknown value */
    public static IncludeObject parse(String parameter) {
        return switch (parameter) {
            case "", "Metadata" -> METADATA;
            case "None" -> NONE;
            case "Object" -> OBJECT;
            default -> throw ApiException.badRequest("unrecognized includeObject value: \"%s\"".formatted(parameter));
        };
    }
}
