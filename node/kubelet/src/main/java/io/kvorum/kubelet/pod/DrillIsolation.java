package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.TCPSocketAction;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.kubelet.desired.SetupFailed;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Closes the ways in which a pod of a restore drill could bypass {@link io.kvorum.network.overlay.DrillRules}. Thread-safe. */
final class DrillIsolation {
    private final Function<String, Optional<PersistentVolume>> volumeOfClaim;
    private final Predicate<Path> reachesNetwork;

    DrillIsolation(Function<String, Optional<PersistentVolume>> volumeOfClaim, Predicate<Path> reachesNetwork) {
        this.volumeOfClaim = volumeOfClaim;
        this.reachesNetwork = reachesNetwork;
    }

    /** Returns a copy that has its own network namespace, and whose probes and hooks connect only to the pod itself. */
    static Pod confine(Pod pod) {
        Pod copy =
                new PodBuilder(pod).editSpec().withHostNetwork(false).endSpec().build();
        Stream.concat(copy.getSpec().getInitContainers().stream(), copy.getSpec().getContainers().stream())
                .forEach(DrillIsolation::removeHosts);
        return copy;
    }

    private static void removeHosts(Container container) {
        Stream.of(container.getStartupProbe(), container.getLivenessProbe(), container.getReadinessProbe())
                .filter(Objects::nonNull)
                .forEach(probe -> removeHosts(probe.getHttpGet(), probe.getTcpSocket()));
        Stream.ofNullable(container.getLifecycle())
                .flatMap(hooks -> Stream.of(hooks.getPostStart(), hooks.getPreStop()))
                .filter(Objects::nonNull)
                .forEach(hook -> removeHosts(hook.getHttpGet(), hook.getTcpSocket()));
    }

    private static void removeHosts(@Nullable HTTPGetAction http, @Nullable TCPSocketAction tcp) {
        Stream.ofNullable(http).forEach(action -> action.setHost(null));
        Stream.ofNullable(tcp).forEach(action -> action.setHost(null));
    }

    /** @throws SetupFailed if the pod needs a network or storage that the site uses too */
    void check(Pod pod) {
        if (pod.getMetadata().getAnnotations().keySet().stream()
                .anyMatch(key ->
                        key.matches("k8s\\.v1\\.cni\\.cncf\\.io/networks|v1\\.multus-cni\\.io/default-network"))) {
            throw new SetupFailed(
                    "FailedCreatePodSandBox", "a restore drill does not start a pod that has a Multus network");
        }
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (!isLocal(pod, volume)) {
                throw new SetupFailed(
                        "FailedMount",
                        "a restore drill does not mount volume \"%s\", because the site may use the same network storage"
                                .formatted(volume.getName()));
            }
        }
    }

    private boolean isLocal(Pod pod, Volume volume) {
        Optional<String> claim = PodClaims.of(pod, volume).map(ObjectKey::name);
        if (claim.isPresent()) {
            return isLocal(volumeOfClaim
                    .apply(claim.get())
                    .orElseThrow(() -> new SetupFailed(
                            "FailedMount",
                            "persistentvolumeclaim \"%s\" is not bound to a volume".formatted(claim.get()))));
        }
        return volume.getHostPath() != null
                ? !reachesNetwork.test(Path.of(volume.getHostPath().getPath()))
                : Stream.of(volume.getNfs(), volume.getIscsi(), volume.getFc(), volume.getCsi())
                        .allMatch(Objects::isNull);
    }

    /** A provisioned directory that every node can use is on a shared file system, whatever its type. */
    private boolean isLocal(PersistentVolume volume) {
        PersistentVolumeSpec spec = volume.getSpec();
        boolean isShared = VolumeMatch.requiredNodes(volume).isEmpty()
                && VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY)
                        .isPresent();
        String path = spec.getLocal() != null
                ? spec.getLocal().getPath()
                : spec.getHostPath() == null ? null : spec.getHostPath().getPath();
        return path != null && !isShared && !reachesNetwork.test(Path.of(path));
    }
}
