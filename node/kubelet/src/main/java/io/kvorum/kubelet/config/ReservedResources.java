package io.kvorum.kubelet.config;

import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.kubelet.linux.CpuSet;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The resources of a node that are reserved for the system and not allocatable to pods, by resource name. Immutable. */
public record ReservedResources(SortedMap<String, BigDecimal> amounts) {
    public static final ReservedResources NOTHING = new ReservedResources(Collections.emptySortedMap());
    private static final String CPU = "cpu";
    private static final String MEMORY = "memory";

    public ReservedResources {
        amounts = Collections.unmodifiableSortedMap(new TreeMap<>(amounts));
    }

    public ReservedResources plus(String resource, Quantity amount) {
        SortedMap<String, BigDecimal> more = new TreeMap<>(amounts);
        more.merge(resource, amount.getNumericalAmount(), BigDecimal::add);
        return new ReservedResources(more);
    }

    ReservedResources plus(ReservedResources other) {
        SortedMap<String, BigDecimal> sum = new TreeMap<>(amounts);
        other.amounts.forEach((resource, amount) -> sum.merge(resource, amount, BigDecimal::add));
        return new ReservedResources(sum);
    }

    /** Replaces the reserved CPU with the number of these CPUs, if there are any. */
    ReservedResources withCpus(CpuSet cpus) {
        SortedMap<String, BigDecimal> changed = new TreeMap<>(amounts);
        if (!cpus.isEmpty()) {
            changed.put(CPU, BigDecimal.valueOf(cpus.size()));
        }
        return new ReservedResources(changed);
    }

    /** Reserves this much memory, unless an amount is set. */
    ReservedResources orMemory(long bytes) {
        SortedMap<String, BigDecimal> complete = new TreeMap<>(amounts);
        complete.putIfAbsent(MEMORY, BigDecimal.valueOf(bytes));
        return new ReservedResources(complete);
    }

    /** Returns the reserved CPU, rounded up. */
    int wholeCpus() {
        return amounts.getOrDefault(CPU, BigDecimal.ZERO)
                .setScale(0, RoundingMode.UP)
                .intValue();
    }

    /** Returns the allocatable part of this capacity. */
    public Quantity leftOf(String resource, Quantity capacity) {
        BigDecimal reserved = amounts.get(resource);
        if (reserved == null) {
            return capacity;
        }
        BigDecimal left = capacity.getNumericalAmount().subtract(reserved).max(BigDecimal.ZERO);
        if (resource.equals(MEMORY) && left.signum() > 0 && left.longValue() % 1024 == 0) {
            return new Quantity((left.longValue() >> 10) + "Ki");
        }
        return resource.equals(CPU) ? new Quantity(whole(left.movePointRight(3)) + "m") : new Quantity(whole(left));
    }

    /** Like {@link #leftOf(String, Quantity)}, with CPU in millicores. */
    public long leftOf(String resource, long capacity) {
        BigDecimal reserved = amounts.getOrDefault(resource, BigDecimal.ZERO);
        BigDecimal scaled = resource.equals(CPU) ? reserved.movePointRight(3) : reserved;
        return BigDecimal.valueOf(capacity)
                .subtract(scaled)
                .max(BigDecimal.ZERO)
                .longValue();
    }

    private static String whole(BigDecimal amount) {
        return amount.setScale(0, RoundingMode.DOWN).toPlainString();
    }
}
