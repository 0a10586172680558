package io.kvorum.apiserver.settings;

import io.kvorum.model.GoBoolean;
import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of {@code --kube-apiserver-arg}. An invalid value is rejected with the argument's name.
 *
 * @param values by upstream flag name, without dashes; a repeated flag has one value per line
 */
public record Arguments(Map<String, String> values) {
    public Arguments {
        values = Map.copyOf(values);
    }

    /** Returns the names of the arguments that have a value. */
    public Stream<String> names() {
        return values.keySet().stream().filter(name -> text(name).isPresent());
    }

    /** Returns the argument's value; empty if it is unset or, as upstream, an empty string. */
    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name)).filter(text -> !text.isEmpty());
    }

    public List<String> texts(String name) {
        return text(name).stream().flatMap(String::lines).toList();
    }

    /** @param words the allowed values; the first is the default */
    public String oneOf(String name, String... words) {
        String word = text(name).orElse(words[0]);
        if (!List.of(words).contains(word)) {
            throw rejected(name, "one of " + String.join(", ", words), word, null);
        }
        return word;
    }

    public boolean isOn(String name, boolean otherwise) {
        return text(name)
                .map(text -> GoBoolean.parse(text).orElseThrow(() -> rejected(name, "true or false", text, null)))
                .orElse(otherwise);
    }

    public int number(String name, int otherwise) {
        String text = values.get(name);
        try {
            return text == null ? otherwise : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw rejected(name, "a number", text, e);
        }
    }

    /** Returns the argument as a non-negative integer; the default is 0. */
    public int notNegative(String name) {
        int number = number(name, 0);
        if (number < 0) {
            throw rejected(name, "0 or more", Integer.toString(number), null);
        }
        return number;
    }

    public Duration duration(String name, Duration otherwise) {
        String text = values.get(name);
        try {
            return text == null ? otherwise : GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw rejected(name, "a duration such as 2m0s", text, e);
        }
    }

    private static OperatorError rejected(String name, String expected, String text, @Nullable Throwable cause) {
        String message = "--kube-apiserver-arg %s must be %s, not \"%s\"".formatted(name, expected, text);
        return cause == null ? new OperatorError(message) : new OperatorError(message, cause);
    }
}
