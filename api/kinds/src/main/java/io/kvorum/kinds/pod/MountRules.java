package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.Paths;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Validates the volume mounts and block devices of one container. Stateless. */
final class MountRules {
    private MountRules() {}

    /** @param volumes the pod's valid volumes by name */
    static void check(Field container, Map<String, Field> volumes) {
        mounts(container, volumes);
        devices(container, volumes);
    }

    private static void mounts(Field container, Map<String, Field> volumes) {
        Field mounts = container.get("volumeMounts");
        Set<String> deviceNames = values(container.get("volumeDevices"), "name");
        Set<String> paths = new HashSet<>();
        for (Field mount : mounts.items()) {
            Field name = mount.get("name");
            Field path = mount.get("mountPath");
            volume(name, volumes);
            if (deviceNames.contains(name.text())) {
                name.invalid("must not already exist in volumeDevices");
            }
            path.require();
            if (!paths.add(path.text())) {
                path.invalid("must be unique");
            }
            if (!mount.get("subPathExpr").isEmpty() && !mount.get("subPath").isEmpty()) {
                mount.get("subPathExpr").invalid("subPathExpr and subPath are mutually exclusive");
            }
            options(
                    mount.reportedAt(mounts),
                    container.get("securityContext", "privileged").flag());
        }
    }

    private static void options(Field mount, boolean isPrivileged) {
        Paths.descending(mount.get("subPath"));
        Paths.descending(mount.get("subPathExpr"));
        Field propagation = mount.get("mountPropagation");
        propagation.oneOfIfPresent(List.of("Bidirectional", "HostToContainer", "None"));
        if (propagation.is("Bidirectional") && !isPrivileged) {
            propagation.forbidden("Bidirectional mount propagation is available only to privileged containers");
        }
        Field recursive = mount.get("recursiveReadOnly");
        recursive.oneOfIfPresent(List.of("Disabled", "Enabled", "IfPossible"));
        if (recursive.is("Enabled") || recursive.is("IfPossible")) {
            if (!mount.get("readOnly").flag()) {
                recursive.forbidden("may only be specified when readOnly is true");
            }
            if (propagation.isPresent() && !propagation.is("None")) {
                recursive.forbidden("may only be specified when mountPropagation is None or not specified");
            }
        }
    }

    private static void devices(Field container, Map<String, Field> volumes) {
        if (container.get("volumeDevices").isEmpty()) {
            return;
        }
        Set<String> mountNames = values(container.get("volumeMounts"), "name");
        Set<String> mountPaths = values(container.get("volumeMounts"), "mountPath");
        Set<String> names = new HashSet<>();
        Set<String> paths = new HashSet<>();
        for (Field device : container.get("volumeDevices").items()) {
            Field name = device.get("name");
            Field path = device.get("devicePath");
            volume(name, volumes)
                    .filter(volume -> !volume.get("persistentVolumeClaim").isPresent()
                            && !volume.get("ephemeral").isPresent())
                    .ifPresent(_ -> name.invalid(
                            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode"));
            if (!names.add(name.text())) {
                name.invalid("must be unique");
            }
            if (mountNames.contains(name.text())) {
                name.invalid("must not already exist in volumeMounts");
            }
            path.require();
            if (!paths.add(path.text())) {
                path.invalid("must be unique");
            }
            if (Paths.hasBacksteps(path.text())) {
                path.invalid("can not contain backsteps ('..')");
            }
            if (mountPaths.contains(path.text())) {
                path.invalid("must not already exist as a path in volumeMounts");
            }
        }
    }

    private static Optional<Field> volume(Field name, Map<String, Field> volumes) {
        name.require();
        if (!volumes.containsKey(name.text())) {
            name.problems().notFound(name.place(), name.text());
        }
        return Optional.ofNullable(volumes.get(name.text()));
    }

    private static Set<String> values(Field list, String field) {
        return list.items().stream().map(item -> item.get(field).text()).collect(Collectors.toSet());
    }
}
