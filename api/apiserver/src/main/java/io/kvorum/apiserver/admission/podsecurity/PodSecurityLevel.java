package io.kvorum.apiserver.admission.podsecurity;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A level of the Pod Security Standards as one Kubernetes release defined it. Immutable.
 *
 * @param minor the minor version of that release, 1.{@code minor}; {@link #LATEST} for the current release
 */
record PodSecurityLevel(String name, int minor) {
    static final String LABELS = "pod-security.kubernetes.io/";
    static final String NO_VERSION = "must be \"latest\" or \"v1.x\"";
    static final List<String> MODES = List.of("enforce", "audit", "warn");
    static final List<String> NAMES = List.of("privileged", "baseline", "restricted");
    private static final int LATEST = Integer.MAX_VALUE;
    private static final Pattern VERSION = Pattern.compile("v1\\.(0|[1-9][0-9]{0,4})");

    /**
     * Returns the level for a mode from the namespace's labels, or else from the settings. For the enforce mode, an invalid stored label
     * means the strictest level. Without its own label, the warn mode follows the enforce level.
     */
    static PodSecurityLevel of(JsonNode namespace, String mode, PodSecuritySettings settings) {
        PodSecurityLevel own = new PodSecurityLevel(name(namespace, mode, settings), minor(namespace, mode, settings));
        boolean followsEnforced = mode.equals("warn")
                && label(namespace, "warn").isEmpty()
                && NAMES.contains(label(namespace, "enforce"));
        PodSecurityLevel enforced = followsEnforced ? of(namespace, "enforce", settings) : own;
        if (!enforced.isStricterThan(own)) {
            return own;
        }
        boolean hasVersion = !label(namespace, "warn-version").isEmpty();
        return hasVersion ? new PodSecurityLevel(enforced.name, own.minor) : enforced;
    }

    private static String name(JsonNode namespace, String mode, PodSecuritySettings settings) {
        String name = labelled(namespace, mode, settings);
        if (NAMES.contains(name)) {
            return name;
        }
        return name.isEmpty() || !mode.equals("enforce") ? "privileged" : "restricted";
    }

    private static int minor(JsonNode namespace, String mode, PodSecuritySettings settings) {
        Matcher version = VERSION.matcher(labelled(namespace, mode + "-version", settings));
        return version.matches() ? Integer.parseInt(version.group(1)) : LATEST;
    }

    private static String labelled(JsonNode namespace, String field, PodSecuritySettings settings) {
        String text = label(namespace, field);
        return text.isEmpty() ? settings.level(field) : text;
    }

    private static String label(JsonNode namespace, String field) {
        return Tree.text(namespace, "metadata", "labels", LABELS + field);
    }

    static boolean isVersion(String text) {
        return text.isEmpty() || text.equals("latest") || VERSION.matcher(text).matches();
    }

    /** The invalid labels of a namespace. */
    static List<Cause> invalidLabels(JsonNode namespace) {
        List<Cause> causes = new ArrayList<>();
        for (String mode : MODES) {
            String name = label(namespace, mode);
            if (!name.isEmpty() && !NAMES.contains(name)) {
                causes.add(invalid(namespace, mode, "must be one of " + String.join(", ", NAMES)));
            }
            if (!isVersion(label(namespace, mode + "-version"))) {
                causes.add(invalid(namespace, mode + "-version", NO_VERSION));
            }
        }
        return causes;
    }

    private static Cause invalid(JsonNode namespace, String field, String why) {
        return new Cause(
                "FieldValueInvalid",
                "Invalid value: \"%s\": %s".formatted(label(namespace, field), why),
                "metadata.labels[%s%s]".formatted(LABELS, field));
    }

    boolean isStricterThan(PodSecurityLevel other) {
        return NAMES.indexOf(name) > NAMES.indexOf(other.name);
    }

    /** Returns the rules that the pod violates; empty if it complies. */
    List<String> problems(JsonNode pod) {
        return violations(pod).messages();
    }

    PodViolations violations(JsonNode pod) {
        PodViolations found = new PodViolations(pod);
        boolean isRestricted = name.equals("restricted");
        if (!name.equals("privileged")) {
            BaselineStandard.baseline(found, minor, isRestricted);
        }
        if (isRestricted) {
            RestrictedStandard.check(found, minor);
        }
        return found;
    }

    /** Returns the level and version, such as {@code baseline:latest}. */
    @Override
    public String toString() {
        return name + ":" + (minor == LATEST ? "latest" : "v1." + minor);
    }
}
