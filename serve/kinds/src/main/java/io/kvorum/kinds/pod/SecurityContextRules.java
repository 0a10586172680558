package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** As whom and with which rights a pod and its containers run. */
public final class SecurityContextRules {
    private static final Pattern SYSCTL =
            Pattern.compile("([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?");
    private static final int LONGEST_SYSCTL = 253;

    private SecurityContextRules() {}

    /** @param context may be missing */
    public static void pod(JsonNode context, Place at, Problems problems) {
        ids(context, List.of("runAsUser", "runAsGroup", "fsGroup"), at, problems);
        List<JsonNode> groups = Tree.list(context, "supplementalGroups");
        for (int i = 0; i < groups.size(); i++) {
            id(groups.get(i).longValue(0), at.field("supplementalGroups").index(i), problems);
        }
        profiles(context, at, problems);
        Set<String> names = new HashSet<>();
        List<ObjectNode> sysctls = Tree.objects(context, "sysctls");
        for (int i = 0; i < sysctls.size(); i++) {
            String name = Tree.text(sysctls.get(i), "name");
            Place here = at.field("sysctls").index(i).field("name");
            if (name.isEmpty()) {
                problems.required(here);
            } else if (name.length() > LONGEST_SYSCTL || !SYSCTL.matcher(name).matches()) {
                problems.invalid(
                        here,
                        name,
                        "must have at most %d characters and match regex ^%s$".formatted(LONGEST_SYSCTL, SYSCTL));
            } else if (!names.add(name)) {
                problems.duplicate(here, name);
            }
        }
    }

    /** @param context may be missing */
    public static void container(JsonNode context, Place at, Problems problems) {
        ids(context, List.of("runAsUser", "runAsGroup"), at, problems);
        profiles(context, at, problems);
        boolean staysConfined =
                Tree.has(context, "allowPrivilegeEscalation") && !Tree.flag(context, "allowPrivilegeEscalation");
        if (staysConfined && Tree.flag(context, "privileged")) {
            problems.invalid(at, context, "cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
        }
        if (staysConfined && Tree.texts(context, "capabilities", "add").contains("CAP_SYS_ADMIN")) {
            problems.invalid(
                    at, context, "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN");
        }
    }

    private static void ids(JsonNode context, List<String> fields, Place at, Problems problems) {
        for (String field : fields) {
            id(Tree.number(context, field), at.field(field), problems);
        }
    }

    private static void id(long id, Place at, Problems problems) {
        if (id < 0 || id > Integer.MAX_VALUE) {
            problems.invalid(at, id, "must be between 0 and 2147483647, inclusive");
        }
    }

    private static void profiles(JsonNode context, Place at, Problems problems) {
        profile("seccomp", Tree.at(context, "seccompProfile"), at.field("seccompProfile"), problems);
        VolumeRules.descendingPath(
                Tree.text(context, "seccompProfile", "localhostProfile"),
                at.fields("seccompProfile", "localhostProfile"),
                problems);
        profile("AppArmor", Tree.at(context, "appArmorProfile"), at.field("appArmorProfile"), problems);
    }

    private static void profile(String what, JsonNode profile, Place at, Problems problems) {
        boolean isLocal = Tree.text(profile, "type").equals("Localhost");
        String path = Tree.text(profile, "localhostProfile");
        if (isLocal && path.isEmpty()) {
            problems.required(at.field("localhostProfile"), "must be set when " + what + " type is Localhost");
        } else if (!isLocal && !path.isEmpty()) {
            problems.invalid(at.field("localhostProfile"), path, "can only be set when " + what + " type is Localhost");
        }
    }
}
