package io.kvorum.server;

import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the operator told the kubelet, by the names of its arguments; immutable.
 *
 * @param places where those stand that came from a file, such as {@code maxPods in /etc/kubelet.yaml}
 */
record KubeletSettings(Map<String, String> values, Map<String, String> places) {
    KubeletSettings {
        values = Map.copyOf(values);
        places = Map.copyOf(places);
    }

    /** All given by {@code --kubelet-arg}. */
    static KubeletSettings given(Map<String, String> values) {
        return new KubeletSettings(values, Map.of());
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    @Nullable
    String text(String name) {
        return values.get(name);
    }

    String text(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    /** @throws OperatorError if the value is neither true nor false */
    boolean isOn(String name, boolean otherwise) {
        String text = text(name, Boolean.toString(otherwise));
        if (!List.of("true", "false").contains(text)) {
            throw wrong(name, "true or false", text, null);
        }
        return Boolean.parseBoolean(text);
    }

    /** @throws OperatorError if the value is not in Go's format */
    Duration duration(String name, Duration otherwise) {
        String text = text(name);
        try {
            return text == null ? otherwise : GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw wrong(name, "a duration such as 5m", String.valueOf(text), e);
        }
    }

    OperatorError wrong(String name, String expected, String text, @Nullable Throwable cause) {
        String place = places.getOrDefault(name, "--kubelet-arg " + name);
        String message = "%s must be %s, not \"%s\"".formatted(place, expected, text);
        return cause == null ? new OperatorError(message) : new OperatorError(message, cause);
    }
}
