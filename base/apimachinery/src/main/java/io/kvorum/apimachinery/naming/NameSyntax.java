package io.kvorum.apimachinery.naming;

/**
 * Checks names without regular expressions, which are too slow for every name of every write. The checks are equivalent to the
 * expressions that {@link Names} quotes. Stateless.
 */
final class NameSyntax {
    private NameSyntax() {}

    static boolean isLabel(String name) {
        return isLabel(name, 0, name.length());
    }

    static boolean is1035Label(String name) {
        return isLabel(name) && name.charAt(0) >= 'a';
    }

    static boolean isSubdomain(String name) {
        int start = 0;
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', start)) {
            if (!isLabel(name, start, dot)) {
                return false;
            }
            start = dot + 1;
        }
        return isLabel(name, start, name.length());
    }

    private static boolean isLabel(String name, int start, int end) {
        for (int i = start; i < end; i++) {
            char next = name.charAt(i);
            if (!isLowerOrDigit(next) && (next != '-' || i == start || i == end - 1)) {
                return false;
            }
        }
        return start < end;
    }

    static boolean isLabelValue(String value) {
        return value.isEmpty() || isQualified(value);
    }

    /** Returns true if the text is valid as the part of a qualified name that follows the prefix. */
    static boolean isQualified(String name) {
        return isConfigKey(name) && isAlphanumeric(name.charAt(0)) && isAlphanumeric(name.charAt(name.length() - 1));
    }

    static boolean isConfigKey(String key) {
        for (int i = 0; i < key.length(); i++) {
            char next = key.charAt(i);
            if (!isAlphanumeric(next) && next != '-' && next != '_' && next != '.') {
                return false;
            }
        }
        return !key.isEmpty();
    }

    private static boolean isAlphanumeric(char value) {
        return isLowerOrDigit(value) || (value >= 'A' && value <= 'Z');
    }

    private static boolean isLowerOrDigit(char value) {
        return (value >= 'a' && value <= 'z') || (value >= '0' && value <= '9');
    }
}
