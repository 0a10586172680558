package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates references to a pod's own fields and resources, in environment variables and in volumes. Stateless. */
public final class DownwardApiRules {
    private static final List<String> IN_ENVIRONMENT = List.of(
            "metadata.name",
            "metadata.namespace",
            "metadata.uid",
            "spec.nodeName",
            "spec.serviceAccountName",
            "status.hostIP",
            "status.hostIPs",
            "status.podIP",
            "status.podIPs");
    private static final List<String> IN_VOLUMES =
            List.of("metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid");
    /** The pod field labels that neither environment variables nor volumes support. */
    private static final List<String> OTHER_LABELS =
            List.of("spec.restartPolicy", "spec.schedulerName", "status.phase");

    private static final Pattern SUBSCRIPT = Pattern.compile("(.+?)\\['(.*)']");
    private static final List<String> RESOURCES = List.of(
            "limits.cpu",
            "limits.ephemeral-storage",
            "limits.memory",
            "requests.cpu",
            "requests.ephemeral-storage",
            "requests.memory");
    private static final List<String> BYTE_DIVISORS =
            List.of("1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei");

    private DownwardApiRules() {}

    public static void environmentField(Field reference) {
        field(reference, IN_ENVIRONMENT);
    }

    static void volumeField(Field reference) {
        field(reference, IN_VOLUMES);
    }

    private static void field(Field reference, List<String> supported) {
        Field path = reference.get("fieldPath");
        if (!path.require()) {
            return;
        }
        String version = reference.get("apiVersion").text();
        String label = path.is("spec.host") ? "spec.nodeName" : path.text();
        Matcher subscript = SUBSCRIPT.matcher(label);
        if (!version.equals("v1")) {
            path.invalid("error converting fieldPath: unsupported pod version: " + version);
        } else if (label.endsWith("']") && subscript.matches()) {
            subscript(reference, subscript.group(1), subscript.group(2));
        } else if (!IN_ENVIRONMENT.contains(label) && !IN_VOLUMES.contains(label) && !OTHER_LABELS.contains(label)) {
            path.invalid("error converting fieldPath: field label not supported: " + label);
        } else if (!supported.contains(label)) {
            path.oneOf(supported);
        }
    }

    private static void subscript(Field reference, String map, String key) {
        Field path = reference.get("fieldPath");
        switch (map) {
            case "metadata.labels" -> reference.problems().invalid(reference.place(), key, Names.qualified(key));
            case "metadata.annotations" ->
                reference.problems().invalid(reference.place(), key, Names.qualified(key.toLowerCase(Locale.ROOT)));
            default ->
                path.invalid("error converting fieldPath: field label does not support subscript: " + path.text());
        }
    }

    /** @param needsContainer true in a volume, which belongs to no container */
    public static void resource(Field reference, boolean needsContainer) {
        Field resource = reference.get("resource");
        String name = resource.text().replaceFirst("^(limits|requests)\\.", "");
        boolean isHugePages = !resource.is(name) && name.startsWith("hugepages-");
        if ((!needsContainer || reference.get("containerName").require()) && resource.require() && !isHugePages) {
            resource.oneOf(RESOURCES);
        }
        Field divisor = reference.get("divisor");
        if (divisor.isEmpty() || divisor.is("0") || !(isHugePages || RESOURCES.contains(resource.text()))) {
            return;
        }
        if (name.equals("cpu")) {
            if (!divisor.is("1m") && !divisor.is("1")) {
                resource.reportedAt(divisor)
                        .invalid("only divisor's values 1m and 1 are supported with the cpu resource");
            }
        } else if (!BYTE_DIVISORS.contains(divisor.text())) {
            String what = isHugePages ? "hugepages" : name.equals("memory") ? name : "local ephemeral storage";
            resource.reportedAt(divisor)
                    .invalid("only divisor's values %s are supported with the %s resource"
                            .formatted(String.join(", ", BYTE_DIVISORS), what));
        }
    }
}
