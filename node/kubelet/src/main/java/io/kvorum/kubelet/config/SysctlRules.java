package io.kvorum.kubelet.config;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Sysctl;
import io.kvorum.kubelet.desired.SetupFailed;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The sysctls that pods may set on this node: upstream's safe set, and {@code allowedUnsafe}, which lists names or prefixes that end
 * with {@code *}.
 */
public record SysctlRules(List<String> allowedUnsafe) {
    private static final Set<String> SAFE = Set.of(
            "kernel.shm_rmid_forced",
            "net.ipv4.ip_local_port_range",
            "net.ipv4.ip_local_reserved_ports",
            "net.ipv4.ip_unprivileged_port_start",
            "net.ipv4.ping_group_range",
            "net.ipv4.tcp_fin_timeout",
            "net.ipv4.tcp_keepalive_intvl",
            "net.ipv4.tcp_keepalive_probes",
            "net.ipv4.tcp_keepalive_time",
            "net.ipv4.tcp_rmem",
            "net.ipv4.tcp_syncookies",
            "net.ipv4.tcp_wmem");

    public SysctlRules {
        allowedUnsafe = List.copyOf(allowedUnsafe);
    }

    /** @throws SetupFailed if the pod sets a forbidden sysctl */
    public void check(Pod pod) {
        PodSpec spec = pod.getSpec();
        List<Sysctl> wanted = Optional.ofNullable(spec.getSecurityContext())
                .flatMap(context -> Optional.ofNullable(context.getSysctls()))
                .orElse(List.of());
        for (Sysctl sysctl : wanted) {
            String name = withDots(sysctl.getName());
            if (!isAllowed(name)) {
                throw forbidden(
                        name,
                        "not allowlisted; to allow it on this node, set --kubelet-arg=allowed-unsafe-sysctls=" + name);
            }
            if (name.startsWith("net.") && Boolean.TRUE.equals(spec.getHostNetwork())) {
                throw forbidden(name, "not allowed with host net enabled");
            }
            if (!name.startsWith("net.") && Boolean.TRUE.equals(spec.getHostIPC())) {
                throw forbidden(name, "not allowed with host ipc enabled");
            }
        }
    }

    private boolean isAllowed(String name) {
        return SAFE.contains(name)
                || allowedUnsafe.stream()
                        .anyMatch(rule -> rule.endsWith("*")
                                ? name.startsWith(rule.substring(0, rule.length() - 1))
                                : name.equals(rule));
    }

    /** Converts the slash form, {@code net/ipv4/conf/eth0.1/mtu}, to {@code net.ipv4.conf.eth0/1.mtu}. */
    private static String withDots(String name) {
        int slash = name.indexOf('/');
        int dot = name.indexOf('.');
        if (slash < 0 || (dot >= 0 && dot < slash)) {
            return name;
        }
        return name.replace('.', '\0').replace('/', '.').replace('\0', '/');
    }

    private static SetupFailed forbidden(String name, String why) {
        return new SetupFailed("SysctlForbidden", "forbidden sysctl: \"%s\" %s".formatted(name, why));
    }
}
