package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Reports the fields of other managers that an apply would change. Stateless. */
final class Conflicts {
    private Conflicts() {}

    /** @throws ApiException 409 with a cause for each manager and field */
    static void reject(List<ManagedFields.Entry> others, FieldSet changed) {
        List<Cause> causes = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        for (ManagedFields.Entry other : others.stream()
                .sorted(Comparator.comparing(Conflicts::describe))
                .toList()) {
            List<String> paths = other.fields().sharedWith(changed).paths();
            paths.forEach(
                    path -> causes.add(new Cause("FieldManagerConflict", "conflict with " + describe(other), path)));
            if (!paths.isEmpty()) {
                messages.add("conflicts with " + describe(other) + ":\n- " + String.join("\n- ", paths));
            }
        }
        if (causes.isEmpty()) {
            return;
        }
        String message = causes.size() == 1
                ? "Apply failed with 1 conflict: %s: %s"
                        .formatted(
                                causes.getFirst().message(), causes.getFirst().field())
                : "Apply failed with %d conflicts: %s".formatted(causes.size(), String.join("\n", messages));
        throw new ApiException(
                new ApiStatus(409, "Conflict", message, new ApiStatus.Details("", "", "", "", causes, 0)));
    }

    private static String describe(ManagedFields.Entry entry) {
        String who = "\"" + entry.manager() + "\"";
        if (!entry.subresource().isEmpty()) {
            who += " with subresource \"" + entry.subresource() + "\"";
        }
        return entry.isApply() ? who : who + " using " + entry.apiVersion();
    }
}
