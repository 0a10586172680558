package io.kvorum.crictl.command.base;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.kvorum.crictl.session.Failure;
import io.kvorum.model.regex.BoundedRegex;

/** Compiles user-supplied regular expressions. */
public final class Patterns {
    private Patterns() {}

    public static Pattern of(String text) {
        try {
            return BoundedRegex.compile(text);
        } catch (PatternSyntaxException malformed) {
            throw new Failure("invalid regular expression \"%s\": %s".formatted(text, malformed.getDescription()));
        }
    }
}
