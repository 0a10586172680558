package io.kvorum.apimachinery.type;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders API versions by Kubernetes' priority: {@code v2, v1, v2beta1, v1beta2, v1alpha1}, then all others alphabetically. Stateless. */
public final class VersionPriority implements Comparator<String> {
    public static final VersionPriority PREFERRED_FIRST = new VersionPriority();

    private static final Pattern FORM = Pattern.compile("v([0-9]{1,9})(?:(alpha|beta)([0-9]{1,9}))?");
    private static final List<String> STABILITY = List.of("alpha", "beta", "");

    private VersionPriority() {}

    /** @param stability greater is better; -1 for a version of another form, which comes last */
    private record Rank(int stability, int major, int minor) {}

    @Override
    public int compare(String one, String other) {
        Rank first = rank(one);
        Rank second = rank(other);
        if (first.stability < 0 && second.stability < 0) {
            return one.compareTo(other);
        }
        return Comparator.comparingInt(Rank::stability)
                .thenComparingInt(Rank::major)
                .thenComparingInt(Rank::minor)
                .compare(second, first);
    }

    private static Rank rank(String version) {
        Matcher matcher = FORM.matcher(version);
        if (!matcher.matches()) {
            return new Rank(-1, 0, 0);
        }
        String stage = matcher.group(2) == null ? "" : matcher.group(2);
        int minor = matcher.group(3) == null ? 0 : Integer.parseInt(matcher.group(3));
        return new Rank(STABILITY.indexOf(stage), Integer.parseInt(matcher.group(1)), minor);
    }
}
