package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.DeprecatedNodeLabels;
import io.kvorum.kinds.pod.volume.VolumeWarnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Warns of pod specs that are valid but usually mistakes. Stateless. */
public final class PodWarnings {
    private static final Map<String, String> DEPRECATED_ANNOTATIONS = Map.of(
            "scheduler.alpha.kubernetes.io/critical-pod",
                    "non-functional in v1.16+; use the \"priorityClassName\" field instead",
            "security.alpha.kubernetes.io/sysctls", "non-functional in v1.11+; use the \"sysctls\" field instead",
            "security.alpha.kubernetes.io/unsafe-sysctls",
                    "non-functional in v1.11+; use the \"sysctls\" field instead");
    private static final String SECCOMP = "non-functional in v1.27+; use the \"seccompProfile\" field instead";
    private static final String NO_SELECTOR = "a null labelSelector results in matching no pod";
    /** Each port is compared with at most this many earlier ones of the same number. */
    private static final int MAX_COMPARED_PORTS = 20;

    private final List<String> warnings;
    private final Map<String, List<Field>> portsByNumber = new HashMap<>();
    private final Map<String, Field> portsByName = new HashMap<>();

    private PodWarnings(List<String> warnings) {
        this.warnings = warnings;
    }

    /** Adds the warnings for a new pod. */
    public static void pod(ObjectNode pod, List<String> warnings) {
        name(pod, "the Pod's hostname", warnings);
        new PodWarnings(warnings).add(Field.root(pod, new ValidationErrors()), true);
    }

    /**
     * Adds the warnings for the template of a workload that is new or has a new generation.
     *
     * @param path of the template
     */
    public static void template(
            ObjectNode workload, @Nullable ObjectNode before, List<String> warnings, String... path) {
        if (before == null
                || Tree.number(workload, "metadata", "generation") != Tree.number(before, "metadata", "generation")) {
            new PodWarnings(warnings)
                    .add(Field.root(workload, new ValidationErrors()).get(path), false);
        }
    }

    /** Warns if the name of a new workload is not a DNS label. */
    public static void workloadName(ObjectNode workload, @Nullable ObjectNode before, List<String> warnings) {
        if (before == null) {
            name(workload, "Pod names and hostnames", warnings);
        }
    }

    private static void name(ObjectNode object, String use, List<String> warnings) {
        String name = Tree.text(object, "metadata", "name");
        List<String> errors = Names.dns1123Label(name);
        if (!errors.isEmpty()) {
            warnings.add(
                    "metadata.name: this is used in %s, which can result in surprising behavior; a DNS label is recommended: [%s]"
                            .formatted(use, String.join(" ", errors)));
        }
    }

    private void add(Field pod, boolean isPod) {
        Field spec = pod.get("spec");
        placement(spec);
        annotations(pod.get("metadata", "annotations"), spec, isPod);
        spec.get("volumes").items().forEach(volume -> VolumeWarnings.add(volume, warnings));
        duplicates(spec.get("hostAliases"), "ip");
        duplicates(spec.get("imagePullSecrets"), "name");
        for (Field secret : spec.get("imagePullSecrets").items()) {
            if (secret.get("name").isEmpty()) {
                warn(secret.get("name"), "invalid empty name \"\"");
            }
        }
        bytes(spec.get("overhead"));
        for (Field container : Containers.all(spec)) {
            bytes(container.get("resources", "limits"));
            bytes(container.get("resources", "requests"));
            variables(container.get("env"));
            container.get("ports").items().forEach(this::port);
        }
        if (spec.get("terminationGracePeriodSeconds").number() < 0) {
            warn(
                    spec.get("terminationGracePeriodSeconds"),
                    "must be >= 0; negative values are invalid and will be treated as 1");
        }
    }

    private void placement(Field spec) {
        spec.get("nodeSelector")
                .entries()
                .forEach((key, label) -> DeprecatedNodeLabels.warn(label.place(), key, warnings));
        Field nodes = spec.get("affinity", "nodeAffinity");
        nodes.get(SchedulingRules.REQUIRED, "nodeSelectorTerms").items().forEach(this::nodeTerm);
        nodes.get(SchedulingRules.PREFERRED).items().forEach(preferred -> nodeTerm(preferred.get("preference")));
        List<Field> selecting = SchedulingRules.podAffinityTerms(spec);
        for (Field constraint : spec.get("topologySpreadConstraints").items()) {
            Field key = constraint.get("topologyKey");
            DeprecatedNodeLabels.warn(key.place(), key.text(), warnings);
            selecting.add(constraint);
        }
        selecting.stream()
                .map(term -> term.get("labelSelector"))
                .filter(selector -> !selector.isPresent())
                .forEach(selector -> warn(selector, NO_SELECTOR));
    }

    private void nodeTerm(Field term) {
        DeprecatedNodeLabels.warnOfTerm(term.value(), term.place(), warnings);
        for (Field expression : term.get("matchExpressions").items()) {
            for (Field value : expression.get("values").items()) {
                Names.labelValue(value.text()).forEach(why -> warn(value, value.text() + " is invalid, " + why));
            }
        }
    }

    private void annotations(Field annotations, Field spec, boolean isPod) {
        if (annotations.isEmpty()) {
            return;
        }
        annotations.entries().forEach((key, annotation) -> {
            if (DEPRECATED_ANNOTATIONS.containsKey(key)) {
                warn(annotation, DEPRECATED_ANNOTATIONS.get(key));
            }
        });
        if (!spec.get("securityContext", "seccompProfile").isPresent()) {
            annotations.key(PodAnnotations.POD_SECCOMP).ifPresent(annotation -> warn(annotation, SECCOMP));
        }
        JsonNode podProfile = spec.get("securityContext", "appArmorProfile").value();
        for (Field container : Containers.all(spec)) {
            String name = container.get("name").text();
            if (!container.get("securityContext", "seccompProfile").isPresent()) {
                annotations
                        .key(PodAnnotations.SECCOMP_PREFIX + name)
                        .ifPresent(annotation -> warn(annotation, SECCOMP));
            }
            // A pod's field has been filled in from the annotation.
            boolean hasField = !isPod
                    && container.get("securityContext", "appArmorProfile").isPresent();
            Field appArmor = annotations.key(PodAnnotations.APPARMOR_PREFIX + name);
            if (appArmor.isPresent()
                    && !hasField
                    && !spec.get("os", "name").is("windows")
                    && PodAnnotations.profile(appArmor.text())
                            .filter(podProfile::equals)
                            .isEmpty()) {
                warn(appArmor, "deprecated since v1.30; use the \"appArmorProfile\" field instead");
            }
        }
    }

    private void duplicates(Field list, String key) {
        Set<String> seen = new HashSet<>();
        for (Field item : list.items()) {
            if (!seen.add(item.get(key).text())) {
                warn(
                        item.get(key),
                        "duplicate %s \"%s\"".formatted(key, item.get(key).text()));
            }
        }
    }

    private void bytes(Field resources) {
        VolumeWarnings.fractionalBytes(resources.key("memory"), warnings);
        VolumeWarnings.fractionalBytes(resources.key("ephemeral-storage"), warnings);
    }

    private void variables(Field variables) {
        Set<String> names = new HashSet<>();
        for (Field variable : variables.items()) {
            String name = variable.get("name").text();
            String value = variable.get("value").text();
            String reference = "$(" + name + ")";
            if (!names.add(name) && (value.equals(reference) || !value.contains(reference))) {
                warn(
                        variable,
                        "hides previous definition of \"%s\", which may be dropped when using apply".formatted(name));
            }
        }
    }

    private void port(Field port) {
        String name = port.get("name").text();
        String number = port.get("containerPort").text();
        String protocol = port.get("protocol").text();
        if (!port.get("hostIP").isEmpty() && port.get("hostPort").number() == 0) {
            warn(
                    port,
                    "hostIP set without hostPort: {Name:%s HostPort:0 ContainerPort:%s Protocol:%s HostIP:%s}"
                            .formatted(
                                    name, number, protocol, port.get("hostIP").text()));
        }
        List<Field> earlier = portsByNumber.computeIfAbsent(number + "/" + protocol, _ -> new ArrayList<>());
        earlier.forEach(other -> conflict(port, other)
                .ifPresent(how -> warn(
                        port, how + " port definition with " + other.place().path())));
        if (earlier.size() < MAX_COMPARED_PORTS) {
            earlier.add(port);
        }
        Field first = name.isEmpty() ? null : portsByName.putIfAbsent(name, port);
        if (first != null) {
            String path = first.place().path();
            warn(
                    port,
                    "duplicate port name \"%s\" with %s, services and probes that select ports by name will use %s"
                            .formatted(name, path, path));
        }
    }

    private static Optional<String> conflict(Field port, Field other) {
        long hostPort = port.get("hostPort").number();
        long otherHostPort = other.get("hostPort").number();
        if (hostPort == otherHostPort
                && port.get("hostIP").is(other.get("hostIP").text())) {
            return Optional.of("duplicate");
        }
        if (hostPort == 0 || otherHostPort == 0) {
            return Optional.of("overlapping");
        }
        boolean isAmbiguous = hostPort == otherHostPort
                && (port.get("hostIP").isEmpty() || other.get("hostIP").isEmpty());
        return isAmbiguous ? Optional.of("dangerously ambiguous") : Optional.empty();
    }

    private void warn(Field field, String message) {
        warnings.add(field.place().path() + ": " + message);
    }
}
