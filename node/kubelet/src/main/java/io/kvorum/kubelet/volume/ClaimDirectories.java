package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.PodClaims;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The directories of the claim volumes of this node's pods, for volume metrics and the protection of the disk. Thread-safe. */
public final class ClaimDirectories {
    private final Map<String, Map<ObjectKey, Path>> byPodUid = new ConcurrentHashMap<>();
    private final Map<String, Map<String, LocalClaim>> localByPodUid = new ConcurrentHashMap<>();

    /** @param places all the pod's volumes, by name */
    void keep(Pod pod, Map<String, PreparedVolume> places) {
        Map<ObjectKey, Path> directories = new HashMap<>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Optional<ObjectKey> claim = PodClaims.of(pod, volume)
                    .filter(key -> !ClaimUse.of(pod, volume, key.name(), false).asDevice());
            @Nullable PreparedVolume place = places.get(volume.getName());
            if (claim.isPresent() && place != null) {
                directories.put(claim.get(), place.path());
            }
        }
        byPodUid.put(pod.getMetadata().getUid(), directories);
    }

    void forget(String podUid) {
        byPodUid.remove(podUid);
        localByPodUid.remove(podUid);
    }

    void keep(LocalClaim claim) {
        localByPodUid
                .computeIfAbsent(claim.pod().getMetadata().getUid(), _ -> new ConcurrentHashMap<>())
                .put(claim.name(), claim);
    }

    Collection<LocalClaim> localOf(String podUid) {
        return localByPodUid.getOrDefault(podUid, Map.of()).values();
    }

    public List<LocalClaim> local() {
        return localByPodUid.values().stream()
                .flatMap(claims -> claims.values().stream())
                .toList();
    }

    /** One directory per claim. Excludes block devices. */
    public SortedMap<ObjectKey, Path> all() {
        SortedMap<ObjectKey, Path> all = new TreeMap<>();
        byPodUid.values().forEach(directories -> all.putAll(directories));
        return all;
    }
}
