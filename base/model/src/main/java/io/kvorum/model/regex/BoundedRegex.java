package io.kvorum.model.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * Compiles every regular expression that comes from outside, in Go's syntax. Memory is bounded, and matching takes linear time. Stateless.
 */
public final class BoundedRegex {
    /** The limit for one pattern, in instructions of about 50 bytes each. Typical patterns have a few hundred. */
    private static final int LARGEST = 100_000;

    private BoundedRegex() {}

    /** @throws PatternSyntaxException if the expression is not valid RE2 or is too large */
    public static Pattern compile(String expression) {
        return compile(expression, 0);
    }

    /**
     * @param flags such as {@link Pattern#CASE_INSENSITIVE}
     * @throws PatternSyntaxException if the expression is not valid RE2 or is too large
     */
    public static Pattern compile(String expression, int flags) {
        if (expression.length() > LARGEST || RegexProgramSize.of(expression) > LARGEST) {
            throw new PatternSyntaxException("expression too large");
        }
        return Pattern.compile(expression, flags);
    }
}
