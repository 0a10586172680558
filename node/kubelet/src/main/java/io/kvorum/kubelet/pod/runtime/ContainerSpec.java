package io.kvorum.kubelet.pod.runtime;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.kvorum.cri.runtime.Capability;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.ContainerMetadata;
import io.kvorum.cri.runtime.Device;
import io.kvorum.cri.runtime.Image;
import io.kvorum.cri.runtime.ImageSpec;
import io.kvorum.cri.runtime.Int64Value;
import io.kvorum.cri.runtime.KeyValue;
import io.kvorum.cri.runtime.LinuxContainerConfig;
import io.kvorum.cri.runtime.LinuxContainerResources;
import io.kvorum.cri.runtime.LinuxContainerSecurityContext;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.cri.runtime.NamespaceMode;
import io.kvorum.cri.runtime.NamespaceOption;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.PodResources;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.desired.VariableExpansion;
import io.kvorum.kubelet.linux.CgroupValues;
import io.kvorum.kubelet.pod.state.ContainerHash;
import io.kvorum.kubelet.pod.state.PodPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a container's CRI configuration from its spec and its precomputed environment and mounts. Pure. */
public final class ContainerSpec {
    private static final String REASON = "CreateContainerConfigError";
    /** The host paths that are masked or read-only in a container, unless its procMount is Unmasked. */
    private static final List<String> MASKED_PATHS = List.of(
            "/proc/asound",
            "/proc/acpi",
            "/proc/interrupts",
            "/proc/kcore",
            "/proc/keys",
            "/proc/latency_stats",
            "/proc/timer_list",
            "/proc/timer_stats",
            "/proc/sched_debug",
            "/proc/scsi",
            "/sys/devices/virtual/powercap",
            "/sys/firmware");

    private static final List<String> READONLY_PATHS =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    private final Pod pod;
    private final Container container;
    private final SecurityContext security;

    public ContainerSpec(Pod pod, Container container) {
        this.pod = pod;
        this.container = container;
        this.security = requireNonNullElse(container.getSecurityContext(), new SecurityContextBuilder().build());
    }

    /** The inputs other than the container's spec; {@code processesOf} is the ID of the container whose PID namespace it joins. */
    public record Given(
            int attempt,
            Optional<Image> image,
            Map<String, String> environment,
            List<Mount> mounts,
            List<Device> devices,
            long machineMemoryBytes,
            SeccompProfiles seccomp,
            Optional<String> processesOf) {}

    public ContainerConfig config(Given given) {
        PodRef ref = PodRef.of(pod);
        ContainerConfig.Builder config = ContainerConfig.newBuilder()
                .setMetadata(ContainerMetadata.newBuilder()
                        .setName(container.getName())
                        .setAttempt(given.attempt()))
                .setImage(ImageSpec.newBuilder().setImage(container.getImage()))
                .addAllCommand(expanded(container.getCommand(), given.environment()))
                .addAllArgs(expanded(container.getArgs(), given.environment()))
                .setWorkingDir(requireNonNullElse(container.getWorkingDir(), ""))
                .addAllMounts(given.mounts())
                .addAllDevices(given.devices())
                .putAllLabels(PodLabels.of(ref))
                .putLabels(PodLabels.CONTAINER_NAME, container.getName())
                .putAnnotations(PodLabels.DEFINITION, ContainerHash.of(container))
                .putAnnotations(PodLabels.RESTARTS, Integer.toString(given.attempt()))
                .putAnnotations(PodLabels.MESSAGE_PATH, messagePath())
                .putAnnotations(
                        PodLabels.MESSAGE_POLICY, requireNonNullElse(container.getTerminationMessagePolicy(), "File"))
                .putAnnotations(
                        PodLabels.GRACE, Long.toString(PodPlan.graceOf(pod).toSeconds()))
                .setLogPath(container.getName() + "/" + given.attempt() + ".log")
                .setStdin(Boolean.TRUE.equals(container.getStdin()))
                .setStdinOnce(Boolean.TRUE.equals(container.getStdinOnce()))
                .setTty(Boolean.TRUE.equals(container.getTty()))
                .setLinux(LinuxContainerConfig.newBuilder()
                        .setResources(resources(given.machineMemoryBytes()))
                        .setSecurityContext(securityContext(given)));
        given.environment()
                .forEach((key, value) ->
                        config.addEnvs(KeyValue.newBuilder().setKey(key).setValue(value)));
        return config.build();
    }

    String messagePath() {
        return requireNonNullElse(container.getTerminationMessagePath(), "/dev/termination-log");
    }

    private static List<String> expanded(List<String> words, Map<String, String> environment) {
        return words == null ? List.of() : VariableExpansion.expand(words, environment);
    }

    public LinuxContainerResources resources(long machineMemoryBytes) {
        PodResources ofPod = new PodResources(pod);
        CgroupValues values = ofPod.of(container).forCgroup();
        return LinuxContainerResources.newBuilder()
                .setCpuShares(values.cpuShares())
                .setCpuPeriod(values.cpuPeriodMicros())
                .setCpuQuota(values.cpuQuotaMicros())
                .setMemoryLimitInBytes(values.memoryLimitBytes())
                .setOomScoreAdj(QosClass.oomScoreAdjustment(pod, ofPod.memoryRequestOf(container), machineMemoryBytes))
                .build();
    }

    private LinuxContainerSecurityContext securityContext(Given given) {
        PodSecurityContext ofPod = requireNonNullElse(pod.getSpec().getSecurityContext(), new PodSecurityContext());
        boolean privileged = Boolean.TRUE.equals(security.getPrivileged());
        boolean unmasked = privileged || "Unmasked".equals(security.getProcMount());
        LinuxContainerSecurityContext.Builder context = LinuxContainerSecurityContext.newBuilder()
                .setPrivileged(privileged)
                .setNamespaceOptions(namespaces(given.processesOf()))
                .setReadonlyRootfs(Boolean.TRUE.equals(security.getReadOnlyRootFilesystem()))
                .setNoNewPrivs(!privileged && Boolean.FALSE.equals(security.getAllowPrivilegeEscalation()))
                .addAllSupplementalGroups(SandboxSpec.groups(ofPod))
                .setSupplementalGroupsPolicy(SandboxSpec.groupsPolicy(pod))
                .addAllMaskedPaths(unmasked ? List.of() : MASKED_PATHS)
                .addAllReadonlyPaths(unmasked ? List.of() : READONLY_PATHS)
                .setSeccomp(given.seccomp()
                        .of(
                                security.getSeccompProfile() == null
                                        ? ofPod.getSeccompProfile()
                                        : security.getSeccompProfile()));
        AppArmor.of(pod, container).ifPresent(context::setApparmor);
        SandboxSpec.seLinux(security.getSeLinuxOptions())
                .or(() -> SandboxSpec.seLinux(ofPod.getSeLinuxOptions()))
                .ifPresent(context::setSelinuxOptions);
        if (security.getCapabilities() != null) {
            context.setCapabilities(Capability.newBuilder()
                    .addAllAddCapabilities(
                            requireNonNullElse(security.getCapabilities().getAdd(), List.of()))
                    .addAllDropCapabilities(
                            requireNonNullElse(security.getCapabilities().getDrop(), List.of())));
        }
        setUserAndGroup(context, ofPod, given.image());
        return context.build();
    }

    /**
     * Sets the container's user and group. The runtime rejects a group without a user, so the image's user is set if only a group is
     * specified.
     */
    private void setUserAndGroup(
            LinuxContainerSecurityContext.Builder context, PodSecurityContext ofPod, Optional<Image> image) {
        Optional<Long> user = runAsUser(ofPod);
        Optional<Long> group = Optional.ofNullable(
                security.getRunAsGroup() == null ? ofPod.getRunAsGroup() : security.getRunAsGroup());
        user.ifPresent(id -> context.setRunAsUser(Int64Value.newBuilder().setValue(id)));
        group.ifPresent(id -> context.setRunAsGroup(Int64Value.newBuilder().setValue(id)));
        if (user.isEmpty() && group.isPresent()) {
            String name = image.map(Image::getUsername).orElse("");
            if (name.isEmpty()) {
                context.setRunAsUser(image.map(Image::getUid).orElse(Int64Value.getDefaultInstance()));
            } else {
                context.setRunAsUsername(name);
            }
        }
    }

    private NamespaceOption namespaces(Optional<String> processesOf) {
        NamespaceOption ofPod = new SandboxSpec(pod).namespaces();
        return processesOf
                .map(target -> ofPod.toBuilder()
                        .setPid(NamespaceMode.TARGET)
                        .setTargetId(target)
                        .build())
                .orElse(ofPod);
    }

    private Optional<Long> runAsUser(PodSecurityContext ofPod) {
        return Optional.ofNullable(security.getRunAsUser() == null ? ofPod.getRunAsUser() : security.getRunAsUser());
    }

    /** @throws SetupFailed if the container must not run as root but would do so */
    public void checkUser(Image image) {
        PodSecurityContext ofPod = requireNonNullElse(pod.getSpec().getSecurityContext(), new PodSecurityContext());
        Boolean nonRoot = security.getRunAsNonRoot() == null ? ofPod.getRunAsNonRoot() : security.getRunAsNonRoot();
        if (!Boolean.TRUE.equals(nonRoot)) {
            return;
        }
        Optional<Long> user = runAsUser(ofPod);
        if (user.isPresent()) {
            if (user.get() == 0) {
                throw runsAsRoot("container's runAsUser breaks non-root policy");
            }
        } else if (!image.getUsername().isEmpty() && !image.getUsername().matches("[0-9]+")) {
            throw runsAsRoot(
                    "container has runAsNonRoot and image has non-numeric user (%s), cannot verify user is non-root"
                            .formatted(image.getUsername()));
        } else if (image.getUid().getValue() == 0) {
            throw runsAsRoot("container has runAsNonRoot and image will run as root");
        }
    }

    private SetupFailed runsAsRoot(String message) {
        PodRef ref = PodRef.of(pod);
        return new SetupFailed(
                REASON,
                "%s (pod: \"%s_%s(%s)\", container: %s)"
                        .formatted(message, ref.name(), ref.namespace(), ref.uid(), container.getName()));
    }
}
