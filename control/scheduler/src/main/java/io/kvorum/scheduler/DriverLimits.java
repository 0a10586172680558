package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodClaims;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** How many volumes a node takes of each storage driver, which its CSINode says. Pure functions of the view. */
final class DriverLimits {
    static final String EXCEEDED = "node(s) exceed max volume count";

    private DriverLimits() {}

    static List<String> reasonsAgainst(PodView pod, NodeView node, ClusterView cluster) {
        CSINode drivers = cluster.volumes().drivers().get(node.name());
        boolean isFull = drivers != null
                && drivers.getSpec().getDrivers().stream()
                        .filter(driver -> driver.getAllocatable() != null
                                && driver.getAllocatable().getCount() != null)
                        .anyMatch(driver -> isExceeded(driver, pod, node, cluster.volumes()));
        return isFull ? List.of(EXCEEDED) : List.of();
    }

    private static boolean isExceeded(CSINodeDriver driver, PodView pod, NodeView node, VolumesView view) {
        Set<ObjectKey> wanted = volumes(driver.getName(), pod, view);
        if (wanted.isEmpty()) {
            return false;
        }
        Set<ObjectKey> there = new HashSet<>();
        node.pods().forEach(other -> there.addAll(volumes(driver.getName(), other, view)));
        wanted.removeAll(there);
        return !wanted.isEmpty()
                && there.size() + wanted.size() > driver.getAllocatable().getCount();
    }

    /** Those of a driver: volumes, and claims that it is going to make one for. */
    private static Set<ObjectKey> volumes(String driver, PodView pod, VolumesView view) {
        Set<ObjectKey> keys = new HashSet<>();
        for (ObjectKey key : PodClaims.of(pod.pod())) {
            PersistentVolumeClaim claim = view.claims().get(key);
            if (claim == null) {
                continue;
            }
            boolean isAwaited = view.awaited(claim)
                    .filter(each -> driver.equals(each.getProvisioner()))
                    .isPresent();
            if (isAwaited) {
                keys.add(key);
            }
            Optional.ofNullable(claim.getSpec().getVolumeName())
                    .flatMap(name -> Optional.ofNullable(view.volumes().get(name)))
                    .filter(volume -> isOf(driver, volume))
                    .ifPresent(volume -> keys.add(ObjectKey.of(volume)));
        }
        return keys;
    }

    private static boolean isOf(String driver, PersistentVolume volume) {
        return volume.getSpec().getCsi() != null
                && driver.equals(volume.getSpec().getCsi().getDriver());
    }
}
