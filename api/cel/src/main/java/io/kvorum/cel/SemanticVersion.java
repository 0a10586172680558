package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.BOOLEAN;
import static io.kvorum.cel.KubernetesFunctions.TEXT;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A version such as {@code 1.2.3-rc.1}, ordered according to semver.org. Immutable.
 *
 * @param early the pre-release identifiers, such as {@code rc} and {@code 1}; empty for a release
 */
record SemanticVersion(long major, long minor, long patch, List<String> early) implements Comparable<SemanticVersion> {
    private static final String NUMBER = "(0|[1-9][0-9]{0,17})";
    private static final Pattern VERSION = Pattern.compile(NUMBER + "\\." + NUMBER + "\\." + NUMBER
            + "(?:-([0-9A-Za-z-]+(?:\\.[0-9A-Za-z-]+)*))?(?:\\+[0-9A-Za-z-]+(?:\\.[0-9A-Za-z-]+)*)?");
    static final Parameter<SemanticVersion> SEMVER =
            new Parameter<>(OpaqueType.create("kubernetes.Semver"), SemanticVersion.class);

    static void addTo(Functions functions) {
        functions
                .global("semver", SEMVER.cel(), TEXT, text -> read(text, false))
                .global("semver", SEMVER.cel(), TEXT, BOOLEAN, SemanticVersion::read)
                .global("isSemver", SimpleType.BOOL, TEXT, text -> parse(text).isPresent())
                .global(
                        "isSemver",
                        SimpleType.BOOL,
                        TEXT,
                        BOOLEAN,
                        (text, isLoose) ->
                                parse(isLoose ? normalized(text) : text).isPresent())
                .member("major", SimpleType.INT, SEMVER, SemanticVersion::major)
                .member("minor", SimpleType.INT, SEMVER, SemanticVersion::minor)
                .member("patch", SimpleType.INT, SEMVER, SemanticVersion::patch)
                .member("isGreaterThan", SimpleType.BOOL, SEMVER, SEMVER, (one, other) -> one.compareTo(other) > 0)
                .member("isLessThan", SimpleType.BOOL, SEMVER, SEMVER, (one, other) -> one.compareTo(other) < 0)
                .member("compareTo", SimpleType.INT, SEMVER, SEMVER, (one, other) ->
                        (long) Integer.signum(one.compareTo(other)));
    }

    static SemanticVersion read(String text, boolean isLoose) {
        return parse(isLoose ? normalized(text) : text)
                .orElseThrow(() -> Functions.failed("\"%s\" is not a semantic version such as 1.2.3".formatted(text)));
    }

    static Optional<SemanticVersion> parse(String text) {
        Matcher matcher = VERSION.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        @Nullable String early = matcher.group(4);
        return Optional.of(new SemanticVersion(
                Long.parseLong(matcher.group(1)),
                Long.parseLong(matcher.group(2)),
                Long.parseLong(matcher.group(3)),
                early == null ? List.of() : Arrays.asList(early.split("\\."))));
    }

    /** Normalizes a version; for example, {@code v1.02} becomes 1.2.0. */
    private static String normalized(String text) {
        String[] parts = (text.startsWith("v") ? text.substring(1) : text).split("\\.", 3);
        for (int i = 0; i < parts.length; i++) {
            parts[i] = parts[i].replaceFirst("^0+(?=[0-9])", "");
        }
        return String.join(".", parts) + ".0".repeat(3 - parts.length);
    }

    @Override
    public int compareTo(SemanticVersion other) {
        int order =
                Arrays.compare(new long[] {major, minor, patch}, new long[] {other.major, other.minor, other.patch});
        if (order != 0 || early.equals(other.early)) {
            return order;
        }
        if (early.isEmpty() || other.early.isEmpty()) {
            return early.isEmpty() ? 1 : -1;
        }
        for (int i = 0; i < Math.min(early.size(), other.early.size()); i++) {
            int difference = compare(early.get(i), other.early.get(i));
            if (difference != 0) {
                return difference;
            }
        }
        return Integer.compare(early.size(), other.early.size());
    }

    /** Compares two identifiers; numeric ones sort before alphanumeric ones. */
    private static int compare(String one, String other) {
        boolean isNumber = one.matches("[0-9]+");
        if (isNumber != other.matches("[0-9]+")) {
            return isNumber ? -1 : 1;
        }
        return isNumber ? new BigInteger(one).compareTo(new BigInteger(other)) : one.compareTo(other);
    }
}
