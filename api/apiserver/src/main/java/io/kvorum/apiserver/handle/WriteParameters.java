package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Validates the query parameters of create, update and patch requests. Stateless. */
final class WriteParameters {
    static final int MAX_MANAGER_BYTES = 128;

    private static final List<String> VALIDATIONS = List.of("", "Ignore", "Strict", "Warn");

    private WriteParameters() {}

    /** @throws ApiException 422 that lists every invalid parameter */
    static void check(ResourceRequest call) {
        List<Cause> causes = new ArrayList<>();
        String manager = call.parameter("fieldManager");
        if (call.info().verb().equals("patch")) {
            boolean isApply = Patches.isApply(call);
            if (isApply && manager.isEmpty()) {
                causes.add(
                        new Cause("FieldValueRequired", "Required value: is required for apply patch", "fieldManager"));
            } else if (!isApply && call.exchange().query().first("force").isPresent()) {
                causes.add(new Cause(
                        "FieldValueForbidden", "Forbidden: may not be specified for non-apply patch", "force"));
            }
        }
        checkManager(manager, causes);
        causes.addAll(dryRunProblems(call.exchange().query().all("dryRun")));
        String validation = call.parameter("fieldValidation");
        if (!VALIDATIONS.contains(validation)) {
            causes.add(unsupported("fieldValidation", "\"" + validation + "\"", VALIDATIONS));
        }
        reject(call, causes);
    }

    private static void checkManager(String manager, List<Cause> causes) {
        if (manager.getBytes(StandardCharsets.UTF_8).length > MAX_MANAGER_BYTES) {
            causes.add(new Cause(
                    "FieldValueTooLong",
                    "Too long: may not be more than %d bytes".formatted(MAX_MANAGER_BYTES),
                    "fieldManager"));
        }
        manager.codePoints()
                .filter(character -> !isPrintable(character))
                .findFirst()
                .ifPresent(character -> causes.add(new Cause(
                        "FieldValueInvalid",
                        "Invalid value: \"%s\": invalid character U+%04X (at position %d)"
                                .formatted(manager, character, manager.indexOf(character)),
                        "fieldManager")));
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> character == ' ' || !Character.isSpaceChar(character);
        };
    }

    static List<Cause> dryRunProblems(List<String> values) {
        return values.stream().allMatch("All"::equals)
                ? List.of()
                : List.of(unsupported("dryRun", "[\"" + String.join("\",\"", values) + "\"]", List.of("All")));
    }

    private static Cause unsupported(String field, String value, List<String> supported) {
        return new Cause(
                "FieldValueNotSupported",
                "Unsupported value: %s: supported values: \"%s\"".formatted(value, String.join("\", \"", supported)),
                field);
    }

    /** @throws ApiException 422 for the options of the request's verb, unless {@code causes} is empty */
    static void reject(ResourceRequest call, List<Cause> causes) {
        if (causes.isEmpty()) {
            return;
        }
        String kind = switch (call.info().verb()) {
            case "create" -> "CreateOptions";
            case "update" -> "UpdateOptions";
            case "patch" -> "PatchOptions";
            default -> "DeleteOptions";
        };
        throw ApiException.invalid(kind, "meta.k8s.io", "", causes);
    }
}
