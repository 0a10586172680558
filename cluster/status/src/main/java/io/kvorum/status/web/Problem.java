package io.kvorum.status.web;

import java.time.Instant;
import java.util.Comparator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An unhealthy workload or a Warning event. Long text is truncated.
 *
 * @param object the kind and name, such as {@code Pod default/web}
 * @param time when the workload was created, or the event last occurred
 * @param count how often the container restarted, or the event occurred
 */
record Problem(String object, String reason, String message, Instant time, long count) {
    static final Comparator<Problem> NEWEST_FIRST =
            Comparator.comparing(Problem::time).reversed().thenComparing(Problem::object);

    private static final int MAX_CHARS = 400;

    Problem {
        object = truncate(object);
        reason = truncate(reason);
        message = truncate(message);
    }

    ObjectNode json() {
        return JsonMapper.shared()
                .createObjectNode()
                .put("object", object)
                .put("reason", reason)
                .put("message", message)
                .put("time", time.toString())
                .put("count", count);
    }

    private static String truncate(String text) {
        if (text.length() <= MAX_CHARS) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(MAX_CHARS)) ? MAX_CHARS - 1 : MAX_CHARS) + "…";
    }
}
