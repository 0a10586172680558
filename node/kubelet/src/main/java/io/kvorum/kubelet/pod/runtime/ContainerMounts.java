package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.cri.runtime.MountPropagation;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.desired.VariableExpansion;
import io.kvorum.kubelet.linux.MountFailed;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.kubelet.volume.PreparedVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Computes a container's mounts: volumes, /etc/hosts and the termination message file. Used only by the pod worker's thread. */
public final class ContainerMounts {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerMounts.class);
    private static final String REASON = "CreateContainerConfigError";
    /** An escaped dollar sign, or a reference with the variable's name as group 1. */
    private static final Pattern VARIABLE = Pattern.compile("\\$\\$|\\$\\(([^)]{0,1000})\\)");

    private final PodVolumes volumes;
    private final Path podDirectory;
    private final BooleanSupplier recursiveReadOnly;

    /** @param recursiveReadOnly true if the runtime supports recursive read-only mounts; evaluated on demand */
    public ContainerMounts(PodVolumes volumes, Path podDirectory, BooleanSupplier recursiveReadOnly) {
        this.volumes = volumes;
        this.podDirectory = podDirectory;
        this.recursiveReadOnly = recursiveReadOnly;
    }

    public List<Mount> of(
            Pod pod,
            Container container,
            int attempt,
            SortedMap<String, PreparedVolume> places,
            Map<String, String> environment) {
        List<Mount> mounts = new ArrayList<>();
        List<VolumeMount> wanted =
                Optional.ofNullable(container.getVolumeMounts()).orElse(List.of());
        for (int i = 0; i < wanted.size(); i++) {
            VolumeMount mount = wanted.get(i);
            PreparedVolume volume = Optional.ofNullable(places.get(mount.getName()))
                    .orElseThrow(() -> new SetupFailed(
                            REASON,
                            "cannot find volume \"%s\" to mount into container \"%s\""
                                    .formatted(mount.getName(), container.getName())));
            if (!Files.exists(
                    volume.path())) { // The runtime would create the directory, and the container would start without
                // its data.
                throw new SetupFailed(
                        REASON,
                        ("the path of volume \"%s\", %s, no longer exists on this node; restore it, for example by "
                                        + "mounting its disk")
                                .formatted(mount.getName(), volume.path()));
            }
            String subPath = subPath(mount, environment);
            Path part = Path.of(PodVolumes.PARTS, mount.getName(), container.getName(), Integer.toString(i));
            mounts.add(Mount.newBuilder()
                    .setContainerPath(
                            mount.getMountPath().startsWith("/") ? mount.getMountPath() : "/" + mount.getMountPath())
                    .setHostPath(
                            subPath.isEmpty()
                                    ? volume.path().toString()
                                    : part(volume, mount, subPath, container, part))
                    .setReadonly(volume.readOnly() || Boolean.TRUE.equals(mount.getReadOnly()))
                    .setRecursiveReadOnly(isReadOnlyBelow(mount))
                    .setPropagation(propagation(mount))
                    .setSelinuxRelabel(volume.isRelabelled())
                    .build());
        }
        if (wanted.stream().noneMatch(mount -> mount.getMountPath().equals("/etc/hosts"))) {
            mounts.add(file("/etc/hosts", podDirectory.resolve("etc-hosts")));
        }
        mounts.add(file(new ContainerSpec(pod, container).messagePath(), messageFile(container, attempt)));
        return mounts;
    }

    private boolean isReadOnlyBelow(VolumeMount mount) {
        return switch (Optional.ofNullable(mount.getRecursiveReadOnly()).orElse("Disabled")) {
            case "Enabled" -> {
                if (!recursiveReadOnly.getAsBoolean()) {
                    throw new SetupFailed(
                            REASON,
                            "volumeMount \"%s\" has recursiveReadOnly: Enabled, which this node's runtime does not support"
                                    .formatted(mount.getName()));
                }
                yield true;
            }
            case "IfPossible" -> recursiveReadOnly.getAsBoolean();
            default -> false;
        };
    }

    private String part(PreparedVolume volume, VolumeMount mount, String subPath, Container container, Path part) {
        Path target = podDirectory.resolve(part);
        try {
            volumes.mountPart(
                    volume, subPath, target, propagation(mount) == MountPropagation.PROPAGATION_BIDIRECTIONAL);
            return target.toString();
        } catch (IOException | MountFailed failure) {
            // The cause can name paths of the host, so it goes only to the kubelet's log.
            LOG.atWarn()
                    .addKeyValue("mount", target)
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to prepare a subPath");
            throw new SetupFailed(
                    REASON,
                    "failed to prepare subPath for volumeMount \"%s\" of container \"%s\""
                            .formatted(mount.getName(), container.getName()));
        }
    }

    private static Mount file(String inside, Path outside) {
        return Mount.newBuilder()
                .setContainerPath(inside)
                .setHostPath(outside.toString())
                .setSelinuxRelabel(true)
                .build();
    }

    private static String subPath(VolumeMount mount, Map<String, String> environment) {
        String expression = Objects.requireNonNullElse(mount.getSubPathExpr(), "");
        if (expression.isEmpty()) {
            return Objects.requireNonNullElse(mount.getSubPath(), "");
        }
        // without this check, the container would get the whole volume or another pod's directory
        String missing = VARIABLE.matcher(expression)
                .results()
                .flatMap(match -> Stream.ofNullable(match.group(1)))
                .filter(name -> environment.getOrDefault(name, "").isEmpty())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw new SetupFailed(REASON, "missing value for " + missing);
        }
        String path = VariableExpansion.expand(expression, environment);
        if (path.startsWith("/")) {
            throw new SetupFailed(REASON, "error SubPath `%s` must not be an absolute path".formatted(path));
        }
        if (List.of(path.split("/")).contains("..")) {
            throw new SetupFailed(REASON, "unable to provision SubPath `%s`: must not contain '..'".formatted(path));
        }
        return path;
    }

    private static MountPropagation propagation(VolumeMount mount) {
        return switch (Optional.ofNullable(mount.getMountPropagation()).orElse("None")) {
            case "HostToContainer" -> MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
            case "Bidirectional" -> MountPropagation.PROPAGATION_BIDIRECTIONAL;
            default -> MountPropagation.PROPAGATION_PRIVATE;
        };
    }

    /** Creates a container's termination message file. The file is world-writable, because the container may run as any user. */
    private Path messageFile(Container container, int attempt) {
        Path file =
                podDirectory.resolve("containers").resolve(container.getName()).resolve(attempt + ".message");
        try {
            Files.createDirectories(file.getParent());
            if (!Files.exists(file)) {
                Files.createFile(file);
            }
            Files.setAttribute(file, "unix:mode", 0666);
            return file;
        } catch (IOException failure) {
            throw new SetupFailed(REASON, "termination message file: " + failure);
        }
    }
}
