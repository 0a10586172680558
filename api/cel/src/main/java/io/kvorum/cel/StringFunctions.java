package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.INTEGER;
import static io.kvorum.cel.KubernetesFunctions.TEXT;
import static io.kvorum.cel.KubernetesFunctions.TEXTS;

import com.google.re2j.Matcher;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import io.kvorum.model.regex.BoundedRegex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/** The CEL functions that search and replace in strings. Positions count code points. Stateless. */
final class StringFunctions {
    /**
     * The maximum length of a result string, which is larger than any object. Without a limit, a short expression could build a string
     * that fills the heap.
     */
    private static final int LONGEST = 4 << 20;

    @SuppressWarnings("rawtypes")
    private static final Parameter<Collection> LIST_OF_TEXTS = new Parameter<>(TEXTS, Collection.class);

    @SuppressWarnings("rawtypes")
    private static final Parameter<Collection> ARGUMENTS =
            new Parameter<>(ListType.create(SimpleType.DYN), Collection.class);

    private StringFunctions() {}

    static void addTo(Functions functions) {
        functions
                .member("indexOf", SimpleType.INT, TEXT, TEXT, (text, part) -> position(text, text.indexOf(part)))
                .add("indexOf", true, SimpleType.INT, Functions.types(TEXT, TEXT, INTEGER), each -> {
                    String text = (String) each[0];
                    return position(text, text.indexOf((String) each[1], offset(text, (Long) each[2])));
                })
                .member(
                        "lastIndexOf",
                        SimpleType.INT,
                        TEXT,
                        TEXT,
                        (text, part) -> position(text, text.lastIndexOf(part)))
                .add("lastIndexOf", true, SimpleType.INT, Functions.types(TEXT, TEXT, INTEGER), each -> {
                    String text = (String) each[0];
                    return position(text, text.lastIndexOf((String) each[1], offset(text, (Long) each[2])));
                })
                .member(
                        "reverse",
                        SimpleType.STRING,
                        TEXT,
                        text -> new StringBuilder(text).reverse().toString())
                .add(
                        "replace",
                        true,
                        SimpleType.STRING,
                        Functions.types(TEXT, TEXT, TEXT),
                        each -> replace((String) each[0], (String) each[1], (String) each[2], -1))
                .add(
                        "replace",
                        true,
                        SimpleType.STRING,
                        Functions.types(TEXT, TEXT, TEXT, INTEGER),
                        each -> replace((String) each[0], (String) each[1], (String) each[2], (Long) each[3]))
                .member("join", SimpleType.STRING, LIST_OF_TEXTS, texts -> join(texts, ""))
                .member("join", SimpleType.STRING, LIST_OF_TEXTS, TEXT, StringFunctions::join)
                .global(
                        "jsonpatch.escapeKey",
                        SimpleType.STRING,
                        TEXT,
                        key -> key.replace("~", "~0").replace("/", "~1"))
                .member("format", SimpleType.STRING, TEXT, ARGUMENTS, StringFormat::format)
                .member("find", SimpleType.STRING, TEXT, TEXT, StringFunctions::find)
                .member("findAll", TEXTS, TEXT, TEXT, (text, pattern) -> findAll(text, pattern, -1))
                .add(
                        "findAll",
                        true,
                        TEXTS,
                        Functions.types(TEXT, TEXT, INTEGER),
                        each -> findAll((String) each[0], (String) each[1], (Long) each[2]));
    }

    private static long position(String text, int index) {
        return index < 0 ? -1 : text.codePointCount(0, index);
    }

    private static int offset(String text, long position) {
        if (position < 0 || position > text.codePointCount(0, text.length())) {
            throw Functions.failed("index out of range: " + position);
        }
        return text.offsetByCodePoints(0, (int) position);
    }

    /** @param most the maximum number of replacements; negative for no limit */
    private static String replace(String text, String old, String by, long most) {
        StringBuilder replaced = new StringBuilder();
        int from = 0;
        int found = text.indexOf(old);
        for (long count = 0; found >= 0 && count != most; count++) {
            append(replaced, text.substring(from, found));
            append(replaced, by);
            from = found + old.length();
            if (!old.isEmpty()) {
                found = text.indexOf(old, from);
            } else {
                found = found < text.length() ? text.offsetByCodePoints(found, 1) : -1;
            }
        }
        append(replaced, text.substring(from));
        return replaced.toString();
    }

    static String join(Collection<?> texts, String separator) {
        StringBuilder joined = new StringBuilder();
        Iterator<?> each = texts.iterator();
        while (each.hasNext()) {
            if (!(each.next() instanceof String text)) {
                throw Functions.failed("no such overload");
            }
            append(joined, text);
            append(joined, each.hasNext() ? separator : "");
        }
        return joined.toString();
    }

    static void append(StringBuilder builder, String text) {
        if (builder.length() + text.length() > LONGEST) {
            throw Functions.failed("the resulting string is longer than " + LONGEST + " characters");
        }
        builder.append(text);
    }

    private static Matcher matcher(String text, String pattern) {
        try {
            return BoundedRegex.compile(pattern).matcher(text);
        } catch (PatternSyntaxException e) {
            throw Functions.failed("Illegal regex: " + e.getMessage());
        }
    }

    static boolean matches(String text, String pattern) {
        return matcher(text, pattern).find();
    }

    private static String find(String text, String pattern) {
        Matcher matcher = matcher(text, pattern);
        return matcher.find() ? matcher.group() : "";
    }

    private static List<String> findAll(String text, String pattern, long most) {
        Matcher matcher = matcher(text, pattern);
        List<String> found = new ArrayList<>();
        while (found.size() != most && matcher.find()) {
            found.add(matcher.group());
        }
        return found;
    }
}
