package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SELinuxOptions;
import io.kvorum.cri.runtime.Int64Value;
import io.kvorum.cri.runtime.LinuxPodSandboxConfig;
import io.kvorum.cri.runtime.LinuxSandboxSecurityContext;
import io.kvorum.cri.runtime.NamespaceMode;
import io.kvorum.cri.runtime.NamespaceOption;
import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.cri.runtime.PodSandboxMetadata;
import io.kvorum.cri.runtime.PortMapping;
import io.kvorum.cri.runtime.Protocol;
import io.kvorum.cri.runtime.SELinuxOption;
import io.kvorum.cri.runtime.SupplementalGroupsPolicy;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.state.PodPhase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the CRI configuration of a pod's sandbox. Pure. */
public final class SandboxSpec {
    private static final int LONGEST_HOSTNAME = 64;

    /** Matches the keys with which the kubelet and containerd identify and manage a sandbox. */
    private static final Pattern RESERVED = Pattern.compile(
            "^(io\\.kubernetes\\.(pod\\.|container\\.|cri\\.(sandbox|container|image)-)|io\\.cri-containerd|containerd\\.io/)");

    private final Pod pod;
    private final PodSpec spec;
    private final PodRef ref;

    public SandboxSpec(Pod pod) {
        this.pod = pod;
        this.spec = pod.getSpec();
        this.ref = PodRef.of(pod);
    }

    public PodSandboxConfig config(int attempt, NodePaths paths, DnsSettings dns, String clusterDomain) {
        PodSandboxConfig.Builder config = PodSandboxConfig.newBuilder()
                .setMetadata(PodSandboxMetadata.newBuilder()
                        .setName(ref.name())
                        .setNamespace(ref.namespace())
                        .setUid(ref.uid())
                        .setAttempt(attempt))
                .setHostname(kernelHostname(clusterDomain))
                .setLogDirectory(logDirectory(paths).toString())
                .setDnsConfig(dns.toCri())
                .putAnnotations("kubernetes.io/config.source", "api")
                .setLinux(linux());
        // Some runtimes and network plugins are configured by pod annotations.
        config.putAllAnnotations(withoutReserved(pod.getMetadata().getAnnotations()));
        config.putAllLabels(withoutReserved(pod.getMetadata().getLabels()));
        config.putAllLabels(PodLabels.of(ref));
        if (!hostNetwork()) {
            config.addAllPortMappings(ports());
        }
        return config.build();
    }

    private static Map<String, String> withoutReserved(@Nullable Map<String, String> entries) {
        Map<String, String> passed = new TreeMap<>(entries == null ? Map.of() : entries);
        passed.keySet().removeIf(RESERVED.asPredicate());
        return passed;
    }

    public Path logDirectory(NodePaths paths) {
        return paths.podLogs().resolve(ref.fullName());
    }

    public boolean hostNetwork() {
        return Boolean.TRUE.equals(spec.getHostNetwork());
    }

    /** The pod's hostname, truncated to 63 characters unless the pod overrides it. */
    public String hostname() {
        return override().orElseGet(() -> {
            String name = Optional.ofNullable(spec.getHostname()).orElse(ref.name());
            String cut = name.length() > 63 ? name.substring(0, 63) : name;
            return cut.replaceFirst("[-.]+$", "");
        });
    }

    private Optional<String> override() {
        return Optional.ofNullable(spec.getHostnameOverride()).filter(name -> !name.isEmpty());
    }

    /** Returns the pod's fully qualified domain name, if it has a subdomain. */
    public Optional<String> domainName(String clusterDomain) {
        return Optional.ofNullable(spec.getSubdomain())
                .filter(subdomain -> !subdomain.isEmpty() && override().isEmpty())
                .map(subdomain -> "%s.%s.%s.svc.%s".formatted(hostname(), subdomain, ref.namespace(), clusterDomain));
    }

    /**
     * The hostname that the pod's processes see.
     *
     * @throws SetupFailed if it is an FQDN that exceeds the kernel's limit
     */
    private String kernelHostname(String clusterDomain) {
        if (hostNetwork()) {
            // A pod in the host network uses the host's hostname, and runc rejects setting a hostname for such a pod.
            return "";
        }
        if (!Boolean.TRUE.equals(spec.getSetHostnameAsFQDN())) {
            return hostname();
        }
        String name = domainName(clusterDomain).orElseGet(this::hostname);
        if (name.length() > LONGEST_HOSTNAME) {
            throw new SetupFailed(
                    "FailedCreatePodSandBox",
                    "Failed to create pod sandbox: failed to construct FQDN from pod hostname and cluster domain, FQDN %s is too long (%d characters is the max, %d characters requested)"
                            .formatted(name, LONGEST_HOSTNAME, name.length()));
        }
        return name;
    }

    NamespaceOption namespaces() {
        boolean sharedPid = Boolean.TRUE.equals(spec.getShareProcessNamespace());
        return NamespaceOption.newBuilder()
                .setNetwork(hostNetwork() ? NamespaceMode.NODE : NamespaceMode.POD)
                .setPid(
                        Boolean.TRUE.equals(spec.getHostPID())
                                ? NamespaceMode.NODE
                                : sharedPid ? NamespaceMode.POD : NamespaceMode.CONTAINER)
                .setIpc(Boolean.TRUE.equals(spec.getHostIPC()) ? NamespaceMode.NODE : NamespaceMode.POD)
                .build();
    }

    private List<PortMapping> ports() {
        List<PortMapping> mappings = new ArrayList<>();
        for (Container container : PodPhase.containersAndInits(pod)) {
            for (ContainerPort port : Optional.ofNullable(container.getPorts()).orElse(List.of())) {
                PortMapping.Builder mapping = PortMapping.newBuilder()
                        .setContainerPort(port.getContainerPort())
                        .setProtocol(port.getProtocol() == null ? Protocol.TCP : Protocol.valueOf(port.getProtocol()));
                if (port.getHostPort() != null) {
                    mapping.setHostPort(port.getHostPort());
                }
                if (port.getHostIP() != null) {
                    mapping.setHostIp(port.getHostIP());
                }
                mappings.add(mapping.build());
            }
        }
        return mappings;
    }

    private LinuxPodSandboxConfig linux() {
        LinuxPodSandboxConfig.Builder linux = LinuxPodSandboxConfig.newBuilder().setSecurityContext(security());
        PodSecurityContext context = spec.getSecurityContext();
        if (context != null && context.getSysctls() != null) {
            context.getSysctls().forEach(sysctl -> linux.putSysctls(sysctl.getName(), sysctl.getValue()));
        }
        return linux.build();
    }

    private LinuxSandboxSecurityContext security() {
        LinuxSandboxSecurityContext.Builder security = LinuxSandboxSecurityContext.newBuilder()
                .setNamespaceOptions(namespaces())
                .setPrivileged(PodPhase.containersAndInits(pod).stream()
                        .anyMatch(container -> container.getSecurityContext() != null
                                && Boolean.TRUE.equals(
                                        container.getSecurityContext().getPrivileged())))
                .setSeccomp(SeccompProfiles.runtimeDefault());
        PodSecurityContext context = spec.getSecurityContext();
        if (context != null) {
            if (context.getRunAsUser() != null) {
                security.setRunAsUser(Int64Value.newBuilder().setValue(context.getRunAsUser()));
                if (context.getRunAsGroup() != null) {
                    security.setRunAsGroup(Int64Value.newBuilder().setValue(context.getRunAsGroup()));
                }
            }
            security.addAllSupplementalGroups(groups(context));
            seLinux(context.getSeLinuxOptions()).ifPresent(security::setSelinuxOptions);
        }
        return security.setSupplementalGroupsPolicy(groupsPolicy(pod)).build();
    }

    static Optional<SELinuxOption> seLinux(@Nullable SELinuxOptions options) {
        return Optional.ofNullable(options)
                .map(given -> SELinuxOption.newBuilder()
                        .setUser(Objects.requireNonNullElse(given.getUser(), ""))
                        .setRole(Objects.requireNonNullElse(given.getRole(), ""))
                        .setType(Objects.requireNonNullElse(given.getType(), ""))
                        .setLevel(Objects.requireNonNullElse(given.getLevel(), ""))
                        .build());
    }

    /** Returns true if the image's supplemental groups must be omitted. */
    static boolean wantsGivenGroupsOnly(Pod pod) {
        PodSecurityContext context = pod.getSpec().getSecurityContext();
        return context != null && "Strict".equals(context.getSupplementalGroupsPolicy());
    }

    static SupplementalGroupsPolicy groupsPolicy(Pod pod) {
        return wantsGivenGroupsOnly(pod) ? SupplementalGroupsPolicy.Strict : SupplementalGroupsPolicy.Merge;
    }

    static List<Long> groups(PodSecurityContext context) {
        List<Long> groups = new ArrayList<>(
                Optional.ofNullable(context.getSupplementalGroups()).orElse(List.of()));
        if (context.getFsGroup() != null) {
            groups.add(context.getFsGroup());
        }
        return groups;
    }
}
