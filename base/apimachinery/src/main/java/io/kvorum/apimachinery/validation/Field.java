package io.kvorum.apimachinery.validation;

import io.kvorum.apimachinery.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A value under validation, with its path and the list that its problems go to. The value may be absent, and then reads as empty.
 * The path is built only when a problem is reported. Not thread-safe.
 */
public final class Field {
    private final JsonNode value;
    private final ValidationErrors problems;
    private final @Nullable Field parent;
    private final String step;
    private final boolean isSubscript;

    private Field(JsonNode value, ValidationErrors problems, @Nullable Field parent, String step, boolean isSubscript) {
        this.value = value;
        this.problems = problems;
        this.parent = parent;
        this.step = step;
        this.isSubscript = isSubscript;
    }

    public static Field root(JsonNode object, ValidationErrors problems) {
        return of(object, ValidationPath.ROOT, problems);
    }

    public static Field of(JsonNode value, ValidationPath at, ValidationErrors problems) {
        return new Field(Tree.at(value), problems, null, at.path(), false);
    }

    public Field get(String... names) {
        Field found = this;
        for (String name : names) {
            found = new Field(Tree.at(found.value, name), problems, found, name, false);
        }
        return found;
    }

    /** The entry of a map, reported as {@code path[key]}. */
    public Field key(String key) {
        return new Field(Tree.at(value, key), problems, this, key, true);
    }

    public Field item(int index) {
        return new Field(Tree.at(value.path(index)), problems, this, Integer.toString(index), true);
    }

    public List<Field> items() {
        List<Field> items = new ArrayList<>();
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            items.add(item(i));
        }
        return items;
    }

    public Map<String, Field> entries() {
        Map<String, Field> entries = new LinkedHashMap<>();
        value.propertyNames().forEach(key -> entries.put(key, key(key)));
        return entries;
    }

    /** This value, reported at the path of another field. Upstream's paths do not always match the JSON. */
    public Field reportedAt(Field other) {
        return new Field(value, problems, other.parent, other.step, other.isSubscript);
    }

    public Field reportedAt(String path) {
        return new Field(value, problems, null, path, false);
    }

    public ValidationPath place() {
        if (parent == null) {
            return new ValidationPath(step);
        }
        return isSubscript ? parent.place().key(step) : parent.place().field(step);
    }

    public ValidationErrors problems() {
        return problems;
    }

    public JsonNode value() {
        return value;
    }

    public boolean isPresent() {
        return !value.isMissingNode();
    }

    /** True if the value is absent, or an empty string, list or map. */
    public boolean isEmpty() {
        return value.isValueNode() ? value.isString() && text().isEmpty() : value.isEmpty();
    }

    public String text() {
        return Tree.scalar(value);
    }

    public List<String> texts() {
        return Tree.texts(value);
    }

    public long number() {
        return Tree.number(value);
    }

    public boolean flag() {
        return Tree.flag(value);
    }

    public int size() {
        return value.size();
    }

    public boolean is(String text) {
        return text().equals(text);
    }

    public void ifPresent(Consumer<Field> rule) {
        if (isPresent()) {
            rule.accept(this);
        }
    }

    /** Reports an empty value as required, and returns true if the value is not empty. */
    public boolean require() {
        if (isEmpty()) {
            required("");
        }
        return !isEmpty();
    }

    /** Reports each error that the format function returns for the text. Also checks an empty text. */
    public void check(Function<String, List<String>> format) {
        format.apply(text()).forEach(this::invalid);
    }

    public void checkUnlessEmpty(Function<String, List<String>> format) {
        if (!isEmpty()) {
            check(format);
        }
    }

    public void checkIfPresent(Function<String, List<String>> format) {
        if (isPresent()) {
            check(format);
        }
    }

    public void requireAndCheck(Function<String, List<String>> format) {
        if (require()) {
            check(format);
        }
    }

    /** Reports the value as unsupported if it is not in the list, even if the value is empty. */
    public void oneOf(List<String> supported) {
        if (!supported.contains(text())) {
            problems.unsupported(place(), text(), supported);
        }
    }

    /** Validates an optional enumeration, which may be absent but must not be the empty string. */
    public void oneOfIfPresent(List<String> supported) {
        if (isPresent()) {
            oneOf(supported);
        }
    }

    public void requireOneOf(List<String> supported) {
        if (require()) {
            oneOf(supported);
        }
    }

    public void notNegative() {
        if (number() < 0) {
            invalid(ValidationErrors.NOT_NEGATIVE);
        }
    }

    public void between(long lowest, long highest) {
        if (number() < lowest || number() > highest) {
            problems.invalid(place(), number(), "must be between %d and %d, inclusive".formatted(lowest, highest));
        }
    }

    public void port() {
        between(1, 65_535);
    }

    /** Reports an error if the text exceeds the given number of bytes. Returns true if the text is within the limit. */
    public boolean maxBytes(int most) {
        boolean fits = text().getBytes(StandardCharsets.UTF_8).length <= most;
        if (!fits) {
            problems.tooLong(place(), most);
        }
        return fits;
    }

    /** Reports an error if the list or map has more than the given number of items. Returns true if it is within the limit. */
    public boolean maxItems(int most) {
        if (size() > most) {
            problems.tooMany(place(), size(), most);
        }
        return size() <= most;
    }

    public void unchanged(JsonNode before) {
        if (!value.equals(before)) {
            invalid(ValidationErrors.IMMUTABLE);
        }
    }

    public void required(String detail) {
        problems.required(place(), detail);
    }

    public void invalid(String detail) {
        if (value.isString() || !isPresent()) {
            problems.invalid(place(), text(), detail);
        } else {
            problems.invalid(place(), value, detail);
        }
    }

    public void forbidden(String detail) {
        problems.forbidden(place(), detail);
    }

    public void duplicate() {
        if (value.isString() || !isPresent()) {
            problems.duplicate(place(), text());
        } else {
            problems.duplicate(place(), value);
        }
    }
}
