package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.Paths;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Validates and applies the annotations of pods that Kubernetes interprets. Stateless. */
public final class PodAnnotations {
    public static final String MIRROR = "kubernetes.io/config.mirror";
    public static final String APPARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
    static final String POD_SECCOMP = "seccomp.security.alpha.kubernetes.io/pod";
    static final String SECCOMP_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
    private static final String TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
    private static final String LOCALHOST = "localhost/";
    private static final Pattern INTEGER = Pattern.compile("0|-[0-9]{1,10}|[1-9][0-9]{0,9}");
    private static final JsonMapper JSON = new JsonMapper();

    private PodAnnotations() {}

    public static void check(Field annotations, Field spec) {
        for (String key : annotations.value().propertyNames()) {
            Field value = annotations.key(key);
            if (key.equals(MIRROR) && spec.get("nodeName").isEmpty()) {
                value.invalid("must set spec.nodeName if mirror pod annotation is set");
            } else if (key.equals(TOLERATIONS) && !value.isEmpty()) {
                tolerations(annotations);
            } else if (key.equals(DELETION_COST) && !isInt(value.text())) {
                value.invalid("must be a 32bit integer");
            } else if (key.equals(POD_SECCOMP) || key.startsWith(SECCOMP_PREFIX)) {
                seccomp(annotations.get(key));
            } else if (key.startsWith(APPARMOR_PREFIX)) {
                appArmor(value, key.substring(APPARMOR_PREFIX.length()), spec);
            }
        }
    }

    private static boolean isInt(String text) {
        return INTEGER.matcher(text).matches() && Long.parseLong(text) == (int) Long.parseLong(text);
    }

    private static void tolerations(Field annotations) {
        Field value = annotations.get(TOLERATIONS);
        try {
            JsonNode list = JSON.readTree(value.text());
            if (!list.isArray() && !list.isNull()) {
                value.problems().invalid(annotations.place(), TOLERATIONS, "must be a JSON list of tolerations");
            }
            SchedulingRules.tolerations(list, value.place(), value.problems());
        } catch (JacksonException e) {
            value.problems().invalid(annotations.place(), TOLERATIONS, "must be a JSON list of tolerations");
        }
    }

    private static void seccomp(Field value) {
        if (value.text().startsWith(LOCALHOST)) {
            JsonNode path = StringNode.valueOf(value.text().substring(LOCALHOST.length()));
            Paths.descending(Field.of(path, value.place(), value.problems()));
        } else if (profile(value.text()).isEmpty() && !value.is("docker/default")) {
            value.invalid("must be a valid seccomp profile");
        }
    }

    private static void appArmor(Field value, String container, Field spec) {
        if (Containers.all(spec).stream().noneMatch(each -> each.get("name").is(container))) {
            value.problems().invalid(value.place(), container, "container not found");
        }
        if (!value.isEmpty() && profile(value.text()).isEmpty()) {
            value.invalid("invalid AppArmor profile name: \"%s\"".formatted(value.text()));
        }
    }

    /** Requires the seccomp and AppArmor annotations to agree with the fields that replace them. */
    public static void checkAgainstFields(Field annotations, Field spec) {
        if (annotations.isEmpty()) {
            return;
        }
        agrees(annotations.key(POD_SECCOMP), spec.get("securityContext", "seccompProfile"), "seccomp");
        for (Field container : Containers.all(spec)) {
            String name = container.get("name").text();
            agrees(
                    annotations.key(SECCOMP_PREFIX + name),
                    container.get("securityContext", "seccompProfile"),
                    "seccomp");
            if (!spec.get("os", "name").is("windows")) {
                Field own = container.get("securityContext", "appArmorProfile");
                agrees(
                        annotations.key(APPARMOR_PREFIX + name),
                        own.isPresent()
                                ? own
                                : spec.get("securityContext", "appArmorProfile").reportedAt(own),
                        "apparmor");
            }
        }
    }

    private static void agrees(Field annotation, Field field, String what) {
        if (!annotation.isPresent() || !field.isPresent()) {
            return;
        }
        boolean isDockerDefault = what.equals("seccomp") && annotation.is("docker/default");
        JsonNode wanted =
                profile(isDockerDefault ? "runtime/default" : annotation.text()).orElseGet(Tree::object);
        if (!field.get("type").is(Tree.text(wanted, "type"))) {
            field.get("type").forbidden(what + " type in annotation and field must match");
        } else if (!field.get("localhostProfile").is(Tree.text(wanted, "localhostProfile"))) {
            field.get("localhostProfile").forbidden(what + " profile in annotation and field must match");
        }
    }

    /** Sets the AppArmor profile of each container that has only the annotation, unless the pod has the same profile. */
    public static void copyToFields(ObjectNode pod) {
        JsonNode annotations = Tree.at(pod, "metadata", "annotations");
        if (annotations.isEmpty() || Tree.text(pod, "spec", "os", "name").equals("windows")) {
            return;
        }
        JsonNode ofPod = Tree.at(pod, "spec", "securityContext", "appArmorProfile");
        for (String list : List.of("initContainers", "containers")) {
            for (ObjectNode container : Tree.objects(pod, "spec", list)) {
                profile(Tree.text(annotations, APPARMOR_PREFIX + Tree.text(container, "name")))
                        .filter(profile -> !profile.equals(ofPod) && isUsable(profile))
                        .ifPresent(profile -> Tree.ensureObject(container, "securityContext")
                                .putIfAbsent("appArmorProfile", profile));
            }
        }
    }

    private static boolean isUsable(ObjectNode profile) {
        String name = Tree.text(profile, "localhostProfile");
        return !profile.has("localhostProfile") || (!name.isEmpty() && name.equals(name.strip()));
    }

    /** Converts the value of an annotation to the value of the field. */
    static Optional<ObjectNode> profile(String annotation) {
        if (annotation.startsWith(LOCALHOST)) {
            return Optional.of(Tree.object()
                    .put("type", "Localhost")
                    .put("localhostProfile", annotation.substring(LOCALHOST.length())));
        }
        return switch (annotation) {
            case "runtime/default" -> Optional.of(Tree.object().put("type", "RuntimeDefault"));
            case "unconfined" -> Optional.of(Tree.object().put("type", "Unconfined"));
            default -> Optional.empty();
        };
    }
}
