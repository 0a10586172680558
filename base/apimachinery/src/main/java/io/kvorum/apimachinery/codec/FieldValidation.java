package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import java.util.List;

/** The {@code fieldValidation} parameter, which controls the handling of unknown and duplicate fields in a request body. */
public enum FieldValidation {
    IGNORE,
    WARN,
    STRICT;

    /**
     * Parses the query parameter. An empty value selects upstream's default, Warn.
     *
     * @throws ApiException 422 for an unknown value
     */
    public static FieldValidation parse(String parameter) {
        return switch (parameter) {
            case "", "Warn" -> WARN;
            case "Ignore" -> IGNORE;
            case "Strict" -> STRICT;
            default -> throw unsupported(parameter);
        };
    }

    private static ApiException unsupported(String parameter) {
        String text = "Unsupported value: \"%s\": supported values: \"\", \"Ignore\", \"Strict\", \"Warn\""
                .formatted(parameter);
        return new ApiException(new ApiStatus(
                422,
                "Invalid",
                "CreateOptions.meta.k8s.io \"\" is invalid: fieldValidation: " + text,
                new Details(
                        "",
                        "meta.k8s.io",
                        "CreateOptions",
                        "",
                        List.of(new Cause("FieldValueNotSupported", text, "fieldValidation")),
                        0)));
    }
}
