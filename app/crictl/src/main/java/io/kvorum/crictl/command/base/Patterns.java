package io.kvorum.crictl.command.base;

import io.kvorum.crictl.session.Failure;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Compiles user-supplied regular expressions. */
public final class Patterns {
    private Patterns() {}

    public static Pattern of(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException malformed) {
            throw new Failure("invalid regular expression \"%s\": %s".formatted(text, malformed.getDescription()));
        }
    }
}
