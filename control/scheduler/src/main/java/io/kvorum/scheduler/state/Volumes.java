package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeMatch;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The claims, volumes, storage classes and CSI limits, and the volumes that the pods of each node use. Not thread-safe. */
public final class Volumes {
    /**
     * A volume that counts against a CSI driver's limit on a node.
     *
     * @param key of the volume, or of the claim for which the driver is going to provision it
     */
    public record Attachment(String driver, ObjectKey key) {}

    private final Map<ObjectKey, PersistentVolumeClaim> claims = new HashMap<>();
    private final Map<String, PersistentVolume> volumes = new HashMap<>();
    private final Map<String, StorageClass> classes = new HashMap<>();
    private final Map<String, Map<ObjectKey, Integer>> claimsByVolume = new HashMap<>();
    private final Map<ObjectKey, Map<NodeInfo, Integer>> podsByClaim = new HashMap<>();
    /** The attached volumes, keyed by driver and then by node name, like the limits. */
    private final Map<String, Map<String, Map<ObjectKey, Integer>>> attached = new HashMap<>();

    private final Map<String, Map<String, Integer>> limits = new HashMap<>();
    private final NetworkDisks disks = new NetworkDisks();
    private final FreeVolumes free = new FreeVolumes();
    private final FreeStorage storage = new FreeStorage();

    Volumes() {}

    public @Nullable PersistentVolumeClaim claim(ObjectKey key) {
        return claims.get(key);
    }

    /** Returns the volume that the claim names, even if it is reserved for another claim. */
    public @Nullable PersistentVolume namedBy(PersistentVolumeClaim claim) {
        return VolumeMatch.hasVolume(claim) ? volumes.get(claim.getSpec().getVolumeName()) : null;
    }

    public @Nullable PersistentVolume boundTo(PersistentVolumeClaim claim) {
        PersistentVolume volume = namedBy(claim);
        return volume != null && VolumeMatch.isFor(volume, claim) ? volume : null;
    }

    /** Returns the class of an unbound claim that waits for its first consumer, and null for any other claim. */
    public @Nullable StorageClass awaited(PersistentVolumeClaim claim) {
        StorageClass storageClass = VolumeMatch.hasVolume(claim) ? null : classes.get(VolumeMatch.className(claim));
        return storageClass != null && VolumeMatch.waitsForPod(storageClass) ? storageClass : null;
    }

    public Set<ObjectKey> claimsNaming(String volume) {
        return claimsByVolume.getOrDefault(volume, Map.of()).keySet();
    }

    public boolean isInUse(ObjectKey claim) {
        return podsByClaim.containsKey(claim);
    }

    public @Nullable Attachment attachment(PersistentVolumeClaim claim) {
        StorageClass storageClass = awaited(claim);
        if (storageClass != null) {
            return new Attachment(storageClass.getProvisioner(), ObjectKey.of(claim));
        }
        PersistentVolume volume = namedBy(claim);
        return volume == null || volume.getSpec().getCsi() == null
                ? null
                : new Attachment(volume.getSpec().getCsi().getDriver(), ObjectKey.of(volume));
    }

    /** Returns the driver's volume limit by node name. */
    public Map<String, Integer> limits(String driver) {
        return limits.getOrDefault(driver, Map.of());
    }

    public Set<ObjectKey> attached(String driver, NodeInfo node) {
        return attached.getOrDefault(driver, Map.of())
                .getOrDefault(node.name(), Map.of())
                .keySet();
    }

    public NetworkDisks disks() {
        return disks;
    }

    public FreeVolumes free() {
        return free;
    }

    public FreeStorage storage() {
        return storage;
    }

    /** @param claim null if it was deleted, as in the following methods */
    public void putClaim(ObjectKey key, @Nullable PersistentVolumeClaim claim) {
        countClaims(List.of(key), -1);
        indexByVolume(key, claim == null ? claims.remove(key) : claims.put(key, claim), -1);
        indexByVolume(key, claim, 1);
        countClaims(List.of(key), 1);
    }

    public void putVolume(String name, @Nullable PersistentVolume volume) {
        countClaims(claimsNaming(name), -1);
        PersistentVolume before = volume == null ? volumes.remove(name) : volumes.put(name, volume);
        countClaims(claimsNaming(name), 1);
        free.replace(before, volume);
    }

    public void putClass(String name, @Nullable StorageClass storageClass) {
        countClaims(podsByClaim.keySet(), -1);
        classes.compute(name, (_, _) -> storageClass);
        countClaims(podsByClaim.keySet(), 1);
    }

    public void putDrivers(String node, @Nullable CSINode drivers) {
        limits.values().removeIf(byNode -> byNode.remove(node) != null && byNode.isEmpty());
        for (CSINodeDriver driver :
                drivers == null ? List.<CSINodeDriver>of() : drivers.getSpec().getDrivers()) {
            if (driver.getAllocatable() != null && driver.getAllocatable().getCount() != null) {
                limits.computeIfAbsent(driver.getName(), _ -> new HashMap<>())
                        .put(node, driver.getAllocatable().getCount());
            }
        }
    }

    void count(PodInfo pod, int sign) {
        disks.count(NetworkDisks.of(pod.pod()), pod.node(), sign);
        for (ObjectKey claim : pod.claims()) {
            add(podsByClaim, claim, pod.node(), sign);
            countClaim(claim, pod.node(), sign);
        }
    }

    private void indexByVolume(ObjectKey key, @Nullable PersistentVolumeClaim claim, int sign) {
        if (claim != null && VolumeMatch.hasVolume(claim)) {
            add(claimsByVolume, claim.getSpec().getVolumeName(), key, sign);
        }
    }

    private void countClaims(Collection<ObjectKey> keys, int sign) {
        for (ObjectKey key : keys) {
            podsByClaim.getOrDefault(key, Map.of()).forEach((node, pods) -> countClaim(key, node, sign * pods));
        }
    }

    private void countClaim(ObjectKey key, NodeInfo node, int pods) {
        PersistentVolumeClaim claim = claims.get(key);
        if (claim == null) {
            return;
        }
        Attachment attachment = attachment(claim);
        if (attachment != null) {
            Map<String, Map<ObjectKey, Integer>> byNode =
                    attached.computeIfAbsent(attachment.driver, _ -> new HashMap<>());
            add(byNode, node.name(), attachment.key, pods);
            if (byNode.isEmpty()) {
                attached.remove(attachment.driver);
            }
        }
        PersistentVolume volume = boundTo(claim);
        if (volume != null) {
            disks.count(NetworkDisks.of(volume), node, pods);
        }
    }

    /** Adds to a count in a map of maps, and removes the entries that become zero or empty. */
    static <K, V> void add(Map<K, Map<V, Integer>> counts, K outer, V inner, int amount) {
        Map<V, Integer> values = counts.computeIfAbsent(outer, _ -> HashMap.newHashMap(1));
        if (values.merge(inner, amount, Integer::sum) == 0) {
            values.remove(inner);
        }
        if (values.isEmpty()) {
            counts.remove(outer);
        }
    }
}
