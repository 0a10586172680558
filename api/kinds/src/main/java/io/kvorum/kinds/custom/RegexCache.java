package io.kvorum.kinds.custom;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.kvorum.model.regex.BoundedRegex;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of the regular expressions in schemas, each compiled on first use. They use RE2, as upstream does, so matching time
 * depends only on the lengths of the pattern and the input. Thread-safe.
 */
public final class RegexCache {
    /** The capacity in instructions and characters: several hundred typical patterns. */
    private static final int SPACE = 200_000;

    private final Map<String, Pattern> compiled = new LinkedHashMap<>(16, 0.75f, true);
    private long used;

    /** @throws PatternSyntaxException if {@link BoundedRegex} rejects the expression */
    synchronized Pattern of(String expression) {
        Pattern known = compiled.get(expression);
        if (known != null) {
            return known;
        }
        Pattern pattern = BoundedRegex.compile(expression);
        compiled.put(expression, pattern);
        used += size(pattern);
        Iterator<Pattern> eldest = compiled.values().iterator();
        while (used > SPACE) {
            used -= size(eldest.next());
            eldest.remove();
        }
        return pattern;
    }

    private static long size(Pattern pattern) {
        return (long) pattern.programSize() + pattern.pattern().length();
    }

    synchronized int count() {
        return compiled.size();
    }
}
