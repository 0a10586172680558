package io.kvorum.apimachinery.naming;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates names. Each check returns upstream's error messages, or none for a valid name. Thread-safe. */
public final class Names {
    private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final String LABEL_1035 = "[a-z]([-a-z0-9]*[a-z0-9])?";
    private static final String SUBDOMAIN = LABEL + "(\\." + LABEL + ")*";
    private static final String QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
    private static final String LABEL_VALUE = "(" + QUALIFIED + ")?";
    private static final String CONFIG_KEY = "[-._a-zA-Z0-9]+";
    private static final Pattern IS_PORT_NAME = Pattern.compile("[-a-z0-9]*");

    private Names() {}

    public static List<String> dns1123Label(String name) {
        return check(
                name,
                63,
                NameSyntax::isLabel,
                "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start"
                        + " and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for"
                        + " validation is '" + LABEL + "')");
    }

    public static List<String> dns1123Subdomain(String name) {
        return check(
                name,
                253,
                NameSyntax::isSubdomain,
                "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and"
                        + " must start and end with an alphanumeric character (e.g. 'example.com', regex used for"
                        + " validation is '" + SUBDOMAIN + "')");
    }

    /** A DNS name of at least two labels, with or without a final dot. */
    public static List<String> fullyQualifiedDomain(String name) {
        String bare = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        List<String> errors = dns1123Subdomain(bare);
        if (errors.isEmpty() && !bare.contains(".")) {
            return List.of("should be a domain with at least two segments separated by dots");
        }
        return errors.isEmpty()
                ? Stream.of(bare.split("\\."))
                        .flatMap(label -> dns1123Label(label).stream())
                        .toList()
                : errors;
    }

    /** Validates an RFC 1035 label, such as a kind or version name, which must start with a letter. */
    public static List<String> dns1035Label(String name) {
        return check(
                name,
                63,
                NameSyntax::is1035Label,
                "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic"
                        + " character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex"
                        + " used for validation is '" + LABEL_1035 + "')");
    }

    /** Validates a wildcard DNS subdomain, such as {@code *.example.com}. */
    public static List<String> wildcardSubdomain(String name) {
        if (name.startsWith("*.") && dns1123Subdomain(name.substring(2)).isEmpty()) {
            return List.of();
        }
        return List.of(
                "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must"
                        + " consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric"
                        + " character (e.g. '*.example.com', regex used for validation is '\\*\\." + SUBDOMAIN + "')");
    }

    /** Validates a label or annotation key, such as {@code example.com/name}. */
    public static List<String> qualified(String name) {
        String[] parts = name.split("/", -1);
        String text = "consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric"
                + " character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '" + QUALIFIED
                + "')";
        if (parts.length > 2) {
            return List.of("a qualified name must " + text
                    + " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')");
        }
        List<String> errors = new ArrayList<>();
        if (parts.length == 2) {
            if (parts[0].isEmpty()) {
                errors.add("prefix part must be non-empty");
            } else {
                dns1123Subdomain(parts[0]).forEach(each -> errors.add("prefix part " + each));
            }
        }
        String last = parts[parts.length - 1];
        if (last.isEmpty()) {
            errors.add("name part must be non-empty");
        } else if (length(last) > 63) {
            errors.add("name part must be no more than 63 characters");
        }
        if (!NameSyntax.isQualified(last)) {
            errors.add("name part must " + text);
        }
        return errors;
    }

    public static List<String> labelValue(String value) {
        return check(
                value,
                63,
                NameSyntax::isLabelValue,
                "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must"
                        + " start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345',"
                        + " regex used for validation is '" + LABEL_VALUE + "')");
    }

    /** Validates a ConfigMap or Secret key. */
    public static List<String> configKey(String key) {
        List<String> errors = new ArrayList<>(check(
                key,
                253,
                NameSyntax::isConfigKey,
                "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or"
                        + " 'KEY_NAME',  or 'key-name', regex used for validation is '" + CONFIG_KEY + "')"));
        if (key.equals(".")) {
            errors.add("must not be '.'");
        } else if (key.equals("..")) {
            errors.add("must not be '..'");
        } else if (key.startsWith("..")) {
            errors.add("must not start with '..'");
        }
        return errors;
    }

    /** Validates an environment variable name with the relaxed rule that upstream uses since 1.34. */
    public static List<String> envVar(String name) {
        boolean isGood = !name.isEmpty() && name.chars().allMatch(c -> c >= ' ' && c <= '~' && c != '=');
        return isGood
                ? List.of()
                : List.of("a valid environment variable name must consist only of printable ASCII characters other than"
                        + " '='");
    }

    /** Validates a name that only has to be a URL path segment, such as a Role's. */
    public static List<String> pathSegment(String name) {
        if (name.equals(".") || name.equals("..")) {
            return List.of("may not be '" + name + "'");
        }
        List<String> errors = new ArrayList<>();
        for (String forbidden : List.of("/", "%")) {
            if (name.contains(forbidden)) {
                errors.add("may not contain '" + forbidden + "'");
            }
        }
        return errors;
    }

    /** Validates the name of a container port or of a Service's target port. */
    public static List<String> portName(String name) {
        List<String> errors = new ArrayList<>();
        if (length(name) > 15) {
            errors.add("must be no more than 15 characters");
        }
        if (!IS_PORT_NAME.matcher(name).matches()) {
            errors.add("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
        }
        if (name.chars().noneMatch(c -> c >= 'a' && c <= 'z')) {
            errors.add("must contain at least one letter (a-z)");
        }
        if (name.contains("--")) {
            errors.add("must not contain consecutive hyphens");
        }
        if (name.startsWith("-") || name.endsWith("-")) {
            errors.add("must not begin or end with a hyphen");
        }
        return errors;
    }

    private static List<String> check(String name, int maxBytes, Predicate<String> shape, String error) {
        List<String> errors = new ArrayList<>();
        if (length(name) > maxBytes) {
            errors.add("must be no more than " + maxBytes + " characters");
        }
        if (!shape.test(name)) {
            errors.add(error);
        }
        return errors;
    }

    private static int length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
