package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The devices that drivers publish in ResourceSlices. Immutable. */
public final class DevicePools {
    public static final DevicePools NONE = new DevicePools(List.of());

    /** A counter that the devices of a pool share, such as the memory of a partitionable GPU. */
    record Counter(String driver, String pool, String set, String name) {}

    /** The slices of a pool's newest generation. */
    private record Pool(String driver, String name, List<ResourceSliceSpec> slices) {
        /** False while the driver has not published all slices of the pool. */
        boolean isComplete() {
            return slices.size() == slices.getFirst().getPool().getResourceSliceCount();
        }
    }

    private final List<Pool> pools;
    private final Map<DeviceId, PublishedDevice> devices = new HashMap<>();
    private final Map<Counter, BigDecimal> counters = new HashMap<>();

    private DevicePools(List<Pool> pools) {
        this.pools = pools;
        for (Pool pool : pools) {
            for (ResourceSliceSpec slice : pool.slices()) {
                devicesOf(pool, slice).forEach(each -> devices.put(each.id(), each));
                slice.getSharedCounters()
                        .forEach(set -> set.getCounters()
                                .forEach((name, counter) -> counters.put(
                                        new Counter(pool.driver(), pool.name(), set.getName(), name),
                                        counter.getValue().getNumericalAmount())));
            }
        }
    }

    public static DevicePools of(Collection<ResourceSlice> slices) {
        Map<String, List<ResourceSliceSpec>> byPool = new TreeMap<>();
        slices.stream()
                .sorted(Comparator.comparing(slice -> slice.getMetadata().getName()))
                .map(ResourceSlice::getSpec)
                .forEach(slice -> byPool.computeIfAbsent(
                                slice.getDriver() + "/" + slice.getPool().getName(), _ -> new ArrayList<>())
                        .add(slice));
        return new DevicePools(byPool.values().stream().map(DevicePools::newest).toList());
    }

    private static Pool newest(List<ResourceSliceSpec> all) {
        long generation = all.stream()
                .mapToLong(slice -> slice.getPool().getGeneration())
                .max()
                .orElse(0);
        ResourceSliceSpec first = all.getFirst();
        return new Pool(
                first.getDriver(),
                first.getPool().getName(),
                all.stream()
                        .filter(slice -> slice.getPool().getGeneration() == generation)
                        .toList());
    }

    private static List<PublishedDevice> devicesOf(Pool pool, ResourceSliceSpec slice) {
        return slice.getDevices().stream()
                .map(device -> new PublishedDevice(idOf(pool, device), device, slice))
                .toList();
    }

    private static DeviceId idOf(Pool pool, Device device) {
        return new DeviceId(pool.driver(), pool.name(), device.getName());
    }

    /** Returns the node's devices, ordered by driver, pool and slice. */
    List<PublishedDevice> on(Node node) {
        return pools.stream()
                .filter(Pool::isComplete)
                .flatMap(pool -> pool.slices().stream().flatMap(slice -> devicesOf(pool, slice).stream()))
                .filter(each -> each.isReachable(node) && each.isSupported())
                .toList();
    }

    /** Returns a pool that the node can use and whose slices are not all published yet. */
    Optional<String> unfinished(Node node) {
        return pools.stream()
                .filter(pool -> !pool.isComplete()
                        && pool.slices().stream().anyMatch(slice -> PublishedDevice.isReachable(slice, node)))
                .map(Pool::name)
                .findFirst();
    }

    Map<Counter, BigDecimal> counters() {
        return counters;
    }

    /** Returns the device's consumption of its pool's counters; empty if it is no longer published. */
    Map<Counter, BigDecimal> consumption(DeviceId id) {
        PublishedDevice offered = devices.get(id);
        Map<Counter, BigDecimal> consumption = new HashMap<>();
        if (offered != null) {
            offered.device()
                    .getConsumesCounters()
                    .forEach(each -> each.getCounters()
                            .forEach((name, counter) -> consumption.merge(
                                    new Counter(
                                            id.driver(), id.pool(), Objects.toString(each.getCounterSet(), ""), name),
                                    counter.getValue().getNumericalAmount(),
                                    BigDecimal::add)));
        }
        return consumption;
    }
}
