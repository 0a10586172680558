package io.kvorum.apimachinery.validation;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The validation errors of one object, in the order found and with upstream's messages. Not thread-safe. */
public final class ValidationErrors {
    public static final String IMMUTABLE = "field is immutable";
    public static final String NOT_NEGATIVE = "must be greater than or equal to 0";

    private static final Pattern URL_PATH = Pattern.compile("[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+");
    private static final Pattern POSITION = Pattern.compile("\\[\\d+]");
    private static final List<String> OF_FIELDS = List.of(
            "FieldValueNotSupported",
            "FieldValueRequired",
            "FieldValueTooLong",
            "FieldValueTooMany",
            "FieldValueTypeInvalid");

    private static final int MAX_CHARS = 1 << 20;
    /** This many errors are listed regardless of the length of their values. */
    private static final int MIN_CAUSES = 3;

    private final List<Cause> causes = new ArrayList<>();
    private long chars;

    public List<Cause> causes() {
        return List.copyOf(causes);
    }

    public int count() {
        return causes.size();
    }

    public void addAll(ValidationErrors others) {
        causes.addAll(others.causes);
    }

    /** Removes the errors that the other list also has, once per occurrence and ignoring list indexes. */
    public void removeAll(ValidationErrors others) {
        List<Cause> known = new ArrayList<>();
        others.causes.forEach(cause -> known.add(withoutPositions(cause)));
        causes.removeIf(cause -> known.remove(withoutPositions(cause)));
    }

    private static Cause withoutPositions(Cause cause) {
        return new Cause(
                cause.reason(), cause.message(), POSITION.matcher(cause.field()).replaceAll("[]"));
    }

    public void required(ValidationPath at) {
        required(at, "");
    }

    public void required(ValidationPath at, String detail) {
        add("FieldValueRequired", "Required value", detail, at);
    }

    public void invalid(ValidationPath at, String value, String detail) {
        add("FieldValueInvalid", "Invalid value: " + quoted(value), detail, at);
    }

    public void invalid(ValidationPath at, long value, String detail) {
        add("FieldValueInvalid", "Invalid value: " + value, detail, at);
    }

    public void invalid(ValidationPath at, JsonNode value, String detail) {
        add("FieldValueInvalid", "Invalid value: " + (value.isMissingNode() ? "null" : value), detail, at);
    }

    /** Adds an invalid-value error without the value, which would be too long for the message. */
    public void invalid(ValidationPath at, String detail) {
        add("FieldValueInvalid", "Invalid value", detail, at);
    }

    /** @param found the name of the value's actual type */
    public void wrongType(ValidationPath at, String found, String detail) {
        add("FieldValueTypeInvalid", "Invalid value: " + quoted(found), detail, at);
    }

    /** Returns true if an error makes cross-field validation impossible. */
    public boolean hasWrongFields() {
        return causes.stream().anyMatch(cause -> OF_FIELDS.contains(cause.reason()));
    }

    /** Adds one error for each message from {@link Names}. */
    public void invalid(ValidationPath at, String value, List<String> errors) {
        errors.forEach(error -> invalid(at, value, error));
    }

    public void unsupported(ValidationPath at, String value, List<String> supported) {
        String list = supported.stream().map(ValidationErrors::quoted).collect(Collectors.joining(", "));
        add("FieldValueNotSupported", "Unsupported value: " + quoted(value), "supported values: " + list, at);
    }

    public void duplicate(ValidationPath at, String value) {
        add("FieldValueDuplicate", "Duplicate value: " + quoted(value), "", at);
    }

    public void duplicate(ValidationPath at, JsonNode value) {
        add("FieldValueDuplicate", "Duplicate value: " + value, "", at);
    }

    public void notFound(ValidationPath at, String value) {
        add("FieldValueNotFound", "Not found: " + quoted(value), "", at);
    }

    public void forbidden(ValidationPath at, String detail) {
        add("FieldValueForbidden", "Forbidden", detail, at);
    }

    public void internal(ValidationPath at, String detail) {
        add("InternalError", "Internal error", detail, at);
    }

    public void tooLong(ValidationPath at, int maxBytes) {
        add("FieldValueTooLong", "Too long", "may not be more than " + maxBytes + " bytes", at);
    }

    public void tooMany(ValidationPath at, int found, int most) {
        add("FieldValueTooMany", "Too many: " + found, "must have at most " + most + " items", at);
    }

    private void add(String reason, String message, String detail, ValidationPath at) {
        causes.add(new Cause(reason, detail.isEmpty() ? message : message + ": " + detail, at.path()));
        chars +=
                reason.length() + message.length() + detail.length() + at.path().length();
        if (chars > MAX_CHARS && causes.size() > MIN_CAUSES) {
            // Stop validation here: dropping further errors could hide a new error among the existing errors that an
            // update may keep.
            throw new ApiException(new ApiStatus(
                    422,
                    "Invalid",
                    "the object has too many invalid fields to list; the first is %.500s: %.500s"
                            .formatted(
                                    causes.getFirst().field(), causes.getFirst().message()),
                    null));
        }
    }

    private static String quoted(String value) {
        return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }

    /** Adds an error if the field holds a negative number. */
    public void notNegative(ValidationPath at, JsonNode holder, String field) {
        if (Tree.number(holder, field) < 0) {
            invalid(at.field(field), Tree.number(holder, field), NOT_NEGATIVE);
        }
    }

    /** Adds an error if the value of an immutable field has changed. */
    public void unchanged(ValidationPath at, JsonNode value, JsonNode before) {
        if (!value.equals(before)) {
            if (value.isString()) {
                invalid(at, value.stringValue(), IMMUTABLE);
            } else {
                invalid(at, value, IMMUTABLE);
            }
        }
    }

    /** @param path the value to validate, such as {@code example.com/ingress} */
    public void domainPrefixedPath(ValidationPath at, String path) {
        int slash = path.indexOf('/');
        if (slash < 1 || slash == path.length() - 1) {
            invalid(at, path, "must be a domain-prefixed path (such as \"acme.io/foo\")");
            return;
        }
        String domain = path.substring(0, slash);
        invalid(at, domain, Names.dns1123Subdomain(domain));
        String rest = path.substring(slash + 1);
        if (!URL_PATH.matcher(rest).matches()) {
            invalid(at, rest, "Invalid path (regex used for validation is '" + URL_PATH + "')");
        }
    }
}
