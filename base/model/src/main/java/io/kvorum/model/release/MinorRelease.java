package io.kvorum.model.release;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A minor release of Kvorum. The version that a node reports, such as {@code v1.36.0+kvorum1063113.4a2ca1fd}, is the only evidence of its
 * release.
 *
 * @param name such as {@code 1.2}
 * @param firstBuild the lowest build number of the release
 */
public record MinorRelease(String name, int firstBuild) {
    private static final Pattern VERSION = Pattern.compile("v[^+]*\\+kvorum([1-9]\\d{0,8})(?:\\..*)?");

    /** Returns empty for the version of another program, such as K3s, and for a build without a number. */
    public static OptionalInt buildOf(String version) {
        Matcher found = VERSION.matcher(version);
        return found.matches() ? OptionalInt.of(Integer.parseInt(found.group(1))) : OptionalInt.empty();
    }

    /** Returns true if the version is that of a Kvorum build before this release. */
    public boolean isNewerThan(String version) {
        return buildOf(version).orElse(firstBuild) < firstBuild;
    }
}
