package io.kvorum.kubelet.config;

import io.kvorum.model.OperatorError;
import java.util.Map;

/**
 * The unparsed kubelet settings that the administrator set, by flag name. Immutable.
 *
 * @param sources the origin of each value that came from a file, such as {@code maxPods in /etc/kubelet.yaml}
 */
public record KubeletSettings(Map<String, String> values, Map<String, String> sources) {
    static final KubeletSettings DEFAULTS = given(Map.of());

    public KubeletSettings {
        values = Map.copyOf(values);
        sources = Map.copyOf(sources);
    }

    /** Returns settings that all come from {@code --kubelet-arg}. */
    static KubeletSettings given(Map<String, String> values) {
        return new KubeletSettings(values, Map.of());
    }

    public boolean isSet(KubeletOption<?> option) {
        return values.containsKey(option.name());
    }

    /**
     * Parses the option's value, or its default if it is not set.
     *
     * @throws OperatorError if the value is invalid
     */
    public <T> T get(KubeletOption<T> option) {
        String text = values.getOrDefault(option.name(), option.defaultText());
        try {
            return option.type().parser().apply(text);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new OperatorError(message(option, option.type().expected()), e);
        }
    }

    /** Returns the error for a value that conflicts with another setting. */
    OperatorError invalid(KubeletOption<?> option, String expected) {
        return new OperatorError(message(option, expected));
    }

    private String message(KubeletOption<?> option, String expected) {
        String source = sources.getOrDefault(option.name(), "--kubelet-arg " + option.name());
        return "%s must be %s, not \"%s\""
                .formatted(source, expected, values.getOrDefault(option.name(), option.defaultText()));
    }
}
