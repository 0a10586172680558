package io.kvorum.model.release;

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
    private static final Pattern VERSION = Pattern.compile("v[^+]{1,20}\\+kvorum(\\d{1,9})(?:\\.[\\w.]{0,40})?");

    /** Returns false for the version of another program, such as K3s. */
    public static boolean isOfKvorum(String version) {
        return VERSION.matcher(version).matches();
    }

    /** Returns 0 for another program, and for a build from sources without a commit. */
    static int buildOf(String version) {
        Matcher found = VERSION.matcher(version);
        return found.matches() ? Integer.parseInt(found.group(1)) : 0;
    }

    /** Returns true if the version is that of a Kvorum build before this release. */
    public boolean isNewerThan(String version) {
        int build = buildOf(version);
        return build > 0 && build < firstBuild;
    }
}
