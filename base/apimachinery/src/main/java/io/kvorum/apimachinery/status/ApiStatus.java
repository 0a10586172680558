package io.kvorum.apimachinery.status;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The v1 {@code Status} that a client receives for a failure or a successful delete.
 *
 * @param code the HTTP status
 * @param reason such as {@code NotFound}; empty when upstream gives none
 * @param details null when there are none
 * @param continuation the token with which an expired list can continue; otherwise empty
 */
public record ApiStatus(
        int code, String reason, String message, @Nullable Details details, String continuation) {
    public ApiStatus(int code, String reason, String message, @Nullable Details details) {
        this(code, reason, message, details, "");
    }

    /** The response to a completed deletion. */
    public static ApiStatus success(Details details) {
        return new ApiStatus(200, "", "", details);
    }

    public boolean isSuccess() {
        return code < 400;
    }

    /** Returns the response body, with the fields in upstream's order. */
    public ObjectNode toJson() {
        ObjectNode status = Tree.object();
        status.put("kind", "Status");
        status.put("apiVersion", "v1");
        putText(status.putObject("metadata"), "continue", continuation);
        status.put("status", isSuccess() ? "Success" : "Failure");
        putText(status, "message", message);
        putText(status, "reason", reason);
        if (details != null) {
            status.set("details", details.toJson());
        }
        if (code != 200) {
            status.put("code", code);
        }
        return status;
    }

    private static void putText(ObjectNode object, String field, String text) {
        if (!text.isEmpty()) {
            object.put(field, text);
        }
    }

    /**
     * The object that the status refers to.
     *
     * @param kind the resource or kind, as upstream fills it
     * @param retryAfterSeconds 0 for none
     */
    public record Details(
            String name, String group, String kind, String uid, List<Cause> causes, int retryAfterSeconds) {
        public Details {
            causes = List.copyOf(causes);
        }

        ObjectNode toJson() {
            ObjectNode details = Tree.object();
            putText(details, "name", name);
            putText(details, "group", group);
            putText(details, "kind", kind);
            putText(details, "uid", uid);
            if (!causes.isEmpty()) {
                ArrayNode list = details.putArray("causes");
                causes.forEach(cause -> list.add(cause.toJson()));
            }
            if (retryAfterSeconds > 0) {
                details.put("retryAfterSeconds", retryAfterSeconds);
            }
            return details;
        }
    }

    /** @param reason such as {@code FieldValueRequired} */
    public record Cause(String reason, String message, String field) {
        ObjectNode toJson() {
            ObjectNode cause = Tree.object();
            putText(cause, "reason", reason);
            putText(cause, "message", message);
            putText(cause, "field", field);
            return cause;
        }
    }
}
