package io.kvorum.client;

import io.kvorum.http.StaleReadWarning;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Decides whether a response proves that an object does not exist, which a controller must know before it deletes anything for that
 * reason. A cache may be behind, a server without a quorum may have missed the object, and a server also responds with 404 to a resource
 * or version that it does not serve. Pure functions.
 */
final class AbsenceProof {
    private AbsenceProof() {}

    /** Returns true unless the Warning headers say that the server may have missed changes. */
    static boolean isCurrent(List<String> warnings) {
        return warnings.stream().noneMatch(warning -> warning.contains(StaleReadWarning.PREFIX));
    }

    /** Returns true if the response is a 404 whose Status names the object. */
    static boolean isAbout(String name, int code, @Nullable String status) {
        try {
            return code == 404
                    && status != null
                    && !name.isEmpty()
                    && Json.parse(status).at("/details/name").asString("").equals(name);
        } catch (JacksonException e) {
            return false;
        }
    }
}
