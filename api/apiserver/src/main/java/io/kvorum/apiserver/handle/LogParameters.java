package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;

/** Validates the query parameters of a request for a pod's log. Stateless. */
final class LogParameters {
    private LogParameters() {}

    /** @throws ApiException 400 for a malformed value, 422 for one that is out of range */
    static void check(ResourceRequest call) {
        List<Cause> causes = new ArrayList<>();
        atLeast(call, "tailLines", 0, causes);
        atLeast(call, "limitBytes", 1, causes);
        String sinceTime = call.parameter("sinceTime");
        if (isSet(sinceTime)) {
            checkTime(sinceTime);
        }
        if (isSet(sinceTime) && call.number("sinceSeconds").isPresent()) {
            causes.add(new Cause(
                    "FieldValueForbidden",
                    "Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified",
                    "[]"));
        } else {
            atLeast(call, "sinceSeconds", 1, causes);
        }
        if (!causes.isEmpty()) {
            throw ApiException.invalid("PodLogOptions", "", call.info().name(), causes);
        }
    }

    /** Generated clients send these two values for a time that is not set. */
    private static boolean isSet(String time) {
        return !time.isEmpty() && !time.equals("null");
    }

    private static void atLeast(ResourceRequest call, String name, long least, List<Cause> causes) {
        long value = call.number(name).orElse(least);
        if (value < least) {
            String bound = least == 0 ? "greater than or equal to 0" : "greater than 0";
            causes.add(new Cause("FieldValueInvalid", "Invalid value: %d: must be %s".formatted(value, bound), name));
        }
    }

    private static void checkTime(String text) {
        try {
            var _ = OffsetDateTime.parse(text);
        } catch (DateTimeParseException e) {
            throw ApiException.badRequest("sinceTime: must be a time in RFC 3339 format, got \"%s\"".formatted(text));
        }
    }
}
