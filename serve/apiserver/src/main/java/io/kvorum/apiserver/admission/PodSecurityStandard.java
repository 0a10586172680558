package io.kvorum.apiserver.admission;

import static io.kvorum.apiserver.cluster.Fields.strings;
import static java.util.Map.entry;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The baseline level of the Pod Security Standards. Stateless. */
final class PodSecurityStandard {
    private static final List<String> BASELINE_CAPABILITIES = List.of(
            "AUDIT_WRITE",
            "CHOWN",
            "DAC_OVERRIDE",
            "FOWNER",
            "FSETID",
            "KILL",
            "MKNOD",
            "NET_BIND_SERVICE",
            "SETFCAP",
            "SETGID",
            "SETPCAP",
            "SETUID",
            "SYS_CHROOT");
    /** Each with the release of Kubernetes that first had it among them. */
    private static final Map<String, Integer> SAFE_SYSCTLS = Map.ofEntries(
            entry("kernel.shm_rmid_forced", 0),
            entry("net.ipv4.ip_local_port_range", 0),
            entry("net.ipv4.ip_unprivileged_port_start", 0),
            entry("net.ipv4.tcp_syncookies", 0),
            entry("net.ipv4.ping_group_range", 0),
            entry("net.ipv4.ip_local_reserved_ports", 27),
            entry("net.ipv4.tcp_keepalive_time", 29),
            entry("net.ipv4.tcp_fin_timeout", 29),
            entry("net.ipv4.tcp_keepalive_intvl", 29),
            entry("net.ipv4.tcp_keepalive_probes", 29),
            entry("net.ipv4.tcp_rmem", 32),
            entry("net.ipv4.tcp_wmem", 32));

    private static final List<String> SELINUX_TYPES =
            List.of("", "container_t", "container_init_t", "container_kvm_t", "container_engine_t");
    private static final String APPARMOR = "container.apparmor.security.beta.kubernetes.io/";
    private static final int HOSTS_OF_PROBES_SINCE = 34;

    private PodSecurityStandard() {}

    /** @param minor the release of Kubernetes whose rules count, 1.{@code minor} */
    static void baseline(JsonNode pod, int minor, List<String> problems) {
        JsonNode spec = pod.path("spec");
        confinement(pod, minor, problems);
        for (String namespace : new String[] {"hostNetwork", "hostPID", "hostIPC"}) {
            if (spec.path(namespace).asBoolean(false)) {
                problems.add("host namespaces (" + namespace + "=true)");
            }
        }
        anyContainer(
                pod,
                problems,
                "privileged",
                each -> security(each).path("privileged").asBoolean(false));
        anyContainer(
                pod,
                problems,
                "non-default capabilities",
                each -> !BASELINE_CAPABILITIES.containsAll(
                        strings(security(each).path("capabilities").path("add"))));
        anyContainer(pod, problems, "hostPort", PodSecurityStandard::hasHostPort);
        anyContainer(
                pod,
                problems,
                "procMount",
                each -> !security(each).path("procMount").asString("Default").equals("Default"));
        anyContainer(pod, problems, "seccompProfile", each -> isUnconfined(security(each), "seccompProfile"));
        if (isUnconfined(spec.path("securityContext"), "seccompProfile")) {
            problems.add("seccompProfile (pod must not set securityContext.seccompProfile.type to \"Unconfined\")");
        }
        for (JsonNode volume : spec.path("volumes")) {
            if (volume.has("hostPath")) {
                problems.add("hostPath volumes (volume \"%s\")"
                        .formatted(volume.path("name").asString("")));
            }
        }
        for (JsonNode sysctl : spec.path("securityContext").path("sysctls")) {
            Integer since = SAFE_SYSCTLS.get(sysctl.path("name").asString(""));
            if (since == null || since > minor) {
                problems.add(
                        "forbidden sysctls (%s)".formatted(sysctl.path("name").asString("")));
            }
        }
    }

    /** What the kernel keeps a container from, and where the node itself would go for it. */
    private static void confinement(JsonNode pod, int minor, List<String> problems) {
        JsonNode ofPod = pod.path("spec").path("securityContext");
        if (hasOwnLabels(ofPod)) {
            problems.add("seLinuxOptions (pod set forbidden securityContext.seLinuxOptions)");
        }
        anyContainer(pod, problems, "seLinuxOptions", each -> hasOwnLabels(security(each)));
        if (isUnconfined(ofPod, "appArmorProfile")) {
            problems.add(
                    "forbidden AppArmor profile (pod must not set securityContext.appArmorProfile.type to \"Unconfined\")");
        }
        anyContainer(
                pod, problems, "forbidden AppArmor profile", each -> isUnconfined(security(each), "appArmorProfile"));
        Tree.textMap(pod, "metadata", "annotations").forEach((key, profile) -> {
            boolean isConfined =
                    profile.isEmpty() || profile.equals("runtime/default") || profile.startsWith("localhost/");
            if (key.startsWith(APPARMOR) && !isConfined) {
                problems.add("forbidden AppArmor profile (annotation %s=\"%s\")".formatted(key, profile));
            }
        });
        if (Tree.flag(ofPod, "windowsOptions", "hostProcess")) {
            problems.add("hostProcess (pod must not set securityContext.windowsOptions.hostProcess=true)");
        }
        anyContainer(pod, problems, "hostProcess", each -> Tree.flag(security(each), "windowsOptions", "hostProcess"));
        if (minor >= HOSTS_OF_PROBES_SINCE) {
            anyContainer(pod, problems, "probe or lifecycle host", PodSecurityStandard::namesHost);
        }
    }

    private static boolean hasOwnLabels(JsonNode security) {
        JsonNode options = security.path("seLinuxOptions");
        return !SELINUX_TYPES.contains(Tree.text(options, "type"))
                || !Tree.text(options, "user").isEmpty()
                || !Tree.text(options, "role").isEmpty();
    }

    /** The kubelet sends such requests, from the node. */
    private static boolean namesHost(JsonNode container) {
        return Stream.of(
                        container.path("livenessProbe"),
                        container.path("readinessProbe"),
                        container.path("startupProbe"),
                        container.path("lifecycle").path("postStart"),
                        container.path("lifecycle").path("preStop"))
                .flatMap(each -> Stream.of(each.path("httpGet"), each.path("tcpSocket")))
                .anyMatch(each -> !Tree.text(each, "host").isEmpty());
    }

    private static void anyContainer(JsonNode pod, List<String> problems, String what, Predicate<JsonNode> isBad) {
        List<String> names = PodSecurity.containers(pod).stream()
                .filter(isBad)
                .map(each -> "\"" + each.path("name").asString("") + "\"")
                .toList();
        if (!names.isEmpty()) {
            problems.add("%s (container%s %s)".formatted(what, names.size() == 1 ? "" : "s", String.join(", ", names)));
        }
    }

    private static boolean hasHostPort(JsonNode container) {
        for (JsonNode port : container.path("ports")) {
            if (port.path("hostPort").asInt(0) != 0) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnconfined(JsonNode security, String profile) {
        return security.path(profile).path("type").asString("").equals("Unconfined");
    }

    private static JsonNode security(JsonNode container) {
        return container.path("securityContext");
    }
}
