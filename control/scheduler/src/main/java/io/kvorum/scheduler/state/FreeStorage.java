package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.replication.ReplicatedVolume;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The storage capacity that CSI drivers report, indexed by storage class and node label. Not thread-safe. */
public final class FreeStorage {
    private record Report(ObjectKey key, String storageClass, LabelSelector topology, BigDecimal bytes) {
        Map.Entry<String, String> label() {
            Map<String, String> labels = topology.getMatchLabels();
            return labels == null || labels.isEmpty()
                    ? Map.entry(LabelIndex.NO_LABEL, LabelIndex.NO_LABEL)
                    : labels.entrySet().iterator().next();
        }
    }

    private final Set<String> reportingDrivers = new HashSet<>(Set.of(ReplicatedVolume.PROVISIONER));
    private final Map<ObjectKey, Report> reports = new HashMap<>();
    private final LabelIndex<Report> byNodeLabel = new LabelIndex<>();

    FreeStorage() {}

    /** Returns true if a volume of this size can be provisioned for the node, or if the driver reports no capacity. */
    public boolean isEnough(BigDecimal bytes, StorageClass storageClass, NodeInfo node) {
        if (!reportingDrivers.contains(storageClass.getProvisioner())) {
            return true;
        }
        List<Report> candidates = new ArrayList<>();
        byNodeLabel.collect(storageClass.getMetadata().getName(), node.labels(), candidates);
        for (Report report : candidates) {
            if (bytes.compareTo(report.bytes) <= 0 && LabelSelectors.matches(report.topology, node.labels())) {
                return true;
            }
        }
        return false;
    }

    /** @param driver null if it was deleted */
    public void putDriver(String name, @Nullable CSIDriver driver) {
        if (driver != null && Boolean.TRUE.equals(driver.getSpec().getStorageCapacity())) {
            reportingDrivers.add(name);
        } else {
            reportingDrivers.remove(name);
        }
    }

    /** @param capacity null if it was deleted */
    public void putCapacity(ObjectKey key, @Nullable CSIStorageCapacity capacity) {
        Report before = reports.remove(key);
        if (before != null) {
            byNodeLabel.remove(
                    before.storageClass, before.label().getKey(), before.label().getValue(), before);
        }
        if (capacity == null || capacity.getNodeTopology() == null) {
            return;
        }
        // The free capacity may be fragmented, so the largest possible volume counts if the driver reports it.
        Quantity size =
                capacity.getMaximumVolumeSize() == null ? capacity.getCapacity() : capacity.getMaximumVolumeSize();
        if (size != null) {
            Report report = new Report(
                    key, capacity.getStorageClassName(), capacity.getNodeTopology(), Quantity.getAmountInBytes(size));
            reports.put(key, report);
            byNodeLabel.add(
                    report.storageClass, report.label().getKey(), report.label().getValue(), report);
        }
    }
}
