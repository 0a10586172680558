package io.kvorum.apiserver.admission;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** The rules that the restricted level of the Pod Security Standards adds to the baseline. Used once, by one thread. */
final class RestrictedStandard {
    private static final Set<String> VOLUME_FIELDS = Set.of(
            "name",
            "configMap",
            "csi",
            "downwardAPI",
            "emptyDir",
            "ephemeral",
            "image",
            "persistentVolumeClaim",
            "projected",
            "secret");
    private static final int ESCALATION_SINCE = 8;
    private static final int SECCOMP_SINCE = 19;
    private static final int CAPABILITIES_SINCE = 22;
    private static final int USER_SINCE = 23;
    private static final int WINDOWS_EXEMPT_SINCE = 25;

    private final JsonNode pod;
    private final JsonNode podContext;
    private final List<String> problems;

    private RestrictedStandard(JsonNode pod, List<String> problems) {
        this.pod = pod;
        this.podContext = Tree.at(pod, "spec", "securityContext");
        this.problems = problems;
    }

    /** @param minor the Kubernetes release whose rules apply, 1.{@code minor} */
    static void check(JsonNode pod, int minor, List<String> problems) {
        RestrictedStandard standard = new RestrictedStandard(pod, problems);
        boolean hasLinuxRules = minor < WINDOWS_EXEMPT_SINCE
                || !Tree.text(pod, "spec", "os", "name").equals("windows");
        if (hasLinuxRules && minor >= ESCALATION_SINCE) {
            standard.escalation();
        }
        if (hasLinuxRules && minor >= CAPABILITIES_SINCE) {
            standard.capabilities();
        }
        standard.volumes();
        standard.nonRoot();
        if (minor >= USER_SINCE) {
            standard.user();
        }
        if (hasLinuxRules && minor >= SECCOMP_SINCE) {
            standard.seccomp();
        }
    }

    private void escalation() {
        report(
                "allowPrivilegeEscalation != false",
                containers(context -> context.path("allowPrivilegeEscalation").asBoolean(true)),
                "must set securityContext.allowPrivilegeEscalation=false");
    }

    private void capabilities() {
        String keeping = containers(
                context -> !Tree.texts(context, "capabilities", "drop").contains("ALL"));
        if (!keeping.isEmpty()) {
            report("unrestricted capabilities", keeping, "must set securityContext.capabilities.drop=[\"ALL\"]");
        } else {
            report(
                    "unrestricted capabilities",
                    containers(context ->
                            !Tree.texts(context, "capabilities", "add").stream().allMatch("NET_BIND_SERVICE"::equals)),
                    "may include only \"NET_BIND_SERVICE\" in securityContext.capabilities.add");
        }
    }

    private void volumes() {
        for (JsonNode volume : Tree.list(pod, "spec", "volumes")) {
            volume.propertyNames().stream()
                    .filter(field -> !VOLUME_FIELDS.contains(field))
                    .findFirst()
                    .ifPresent(type ->
                            problems.add("restricted volume types (volume \"%s\" uses restricted volume type \"%s\")"
                                    .formatted(Tree.text(volume, "name"), type)));
        }
    }

    private void nonRoot() {
        String rule = "runAsNonRoot != true";
        String explicit =
                podAndContainers(context -> !context.path("runAsNonRoot").asBoolean(true));
        if (!explicit.isEmpty()) {
            report(rule, explicit, "must not set securityContext.runAsNonRoot=false");
        } else if (!Tree.flag(podContext, "runAsNonRoot")) {
            reportUnset(
                    rule, context -> !Tree.has(context, "runAsNonRoot"), "must set securityContext.runAsNonRoot=true");
        }
    }

    private void user() {
        report(
                "runAsUser=0",
                podAndContainers(context -> Tree.numberOr(1, context, "runAsUser") == 0),
                "must not set runAsUser=0");
    }

    /** The baseline rejects an unconfined profile. */
    private void seccomp() {
        if (!Tree.has(podContext, "seccompProfile")) {
            reportUnset(
                    "seccompProfile",
                    context -> !Tree.has(context, "seccompProfile"),
                    "must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"");
        }
    }

    private void reportUnset(String rule, Predicate<JsonNode> isUnset, String advice) {
        String containers = containers(isUnset);
        report(rule, containers.isEmpty() ? "" : "pod or " + containers, advice);
    }

    private void report(String rule, String violators, String advice) {
        if (!violators.isEmpty()) {
            problems.add("%s (%s %s)".formatted(rule, violators, advice));
        }
    }

    private String podAndContainers(Predicate<JsonNode> violates) {
        String containers = containers(violates);
        return !violates.test(podContext) ? containers : containers.isEmpty() ? "pod" : "pod and " + containers;
    }

    /** Names the containers whose security context violates a rule; empty if none does. */
    private String containers(Predicate<JsonNode> violates) {
        List<String> names = new ArrayList<>();
        for (JsonNode container : PodSecurity.containers(pod)) {
            if (violates.test(container.path("securityContext"))) {
                names.add("\"" + Tree.text(container, "name") + "\"");
            }
        }
        return names.isEmpty() ? "" : (names.size() == 1 ? "container " : "containers ") + String.join(", ", names);
    }
}
