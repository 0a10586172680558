package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.client.objects.ContainerTotals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resource amounts: CPU in thousandths of a core, everything else in whole units. Immutable.
 *
 * @param others the amounts of all resources except CPU and memory, by name
 */
public record Resources(long cpu, long memory, Map<String, Long> others) {
    public static final String CPU = "cpu";
    public static final String MEMORY = "memory";
    static final Resources NONE = new Resources(0, 0, Map.of());

    /** The request that scoring assumes for a container without one. */
    private static final long ASSUMED_CPU = 100;

    private static final long ASSUMED_MEMORY = 200L * 1024 * 1024;

    /** A number of this many digits fits into a long with any suffix up to Gi. */
    private static final int SAFE_DIGITS = 9;

    public long of(String name) {
        return switch (name) {
            case CPU -> cpu;
            case MEMORY -> memory;
            default -> others.getOrDefault(name, 0L);
        };
    }

    boolean isSameAs(Resources other) {
        return cpu == other.cpu && memory == other.memory && others.equals(other.others);
    }

    private Resources plus(Resources other) {
        return new Resources(cpu + other.cpu, memory + other.memory, merged(other, Long::sum));
    }

    private Resources max(Resources other) {
        return new Resources(Math.max(cpu, other.cpu), Math.max(memory, other.memory), merged(other, Math::max));
    }

    private Map<String, Long> merged(Resources other, LongBinaryOperator operator) {
        if (others.isEmpty() || other.others.isEmpty()) {
            return others.isEmpty() ? other.others : others;
        }
        Map<String, Long> all = new HashMap<>(others);
        other.others.forEach((name, amount) -> all.merge(name, amount, operator::applyAsLong));
        return Map.copyOf(all);
    }

    static Resources parse(@Nullable Map<String, Quantity> quantities) {
        return NONE.replacedBy(quantities);
    }

    private Resources replacedBy(@Nullable Map<String, Quantity> quantities) {
        if (quantities == null || quantities.isEmpty()) {
            return this;
        }
        long newCpu = cpu;
        long newMemory = memory;
        Map<String, Long> rest = null;
        for (Map.Entry<String, Quantity> each : quantities.entrySet()) {
            switch (each.getKey()) {
                case CPU -> newCpu = amount(each.getValue(), true);
                case MEMORY -> newMemory = amount(each.getValue(), false);
                default -> {
                    rest = rest == null ? new HashMap<>(others) : rest;
                    rest.put(each.getKey(), amount(each.getValue(), false));
                }
            }
        }
        return new Resources(newCpu, newMemory, rest == null ? others : Map.copyOf(rest));
    }

    /**
     * Converts a quantity to an integer, rounding up. The common forms, such as 100m and 64Mi, are converted without decimal arithmetic.
     */
    private static long amount(Quantity quantity, boolean inThousandths) {
        long factor = switch (quantity.getFormat()) {
            case "" -> inThousandths ? 1000 : 1;
            case "m" -> inThousandths ? 1 : 0;
            case "Ki" -> inThousandths ? 0 : 1L << 10;
            case "Mi" -> inThousandths ? 0 : 1L << 20;
            case "Gi" -> inThousandths ? 0 : 1L << 30;
            case null, default -> 0;
        };
        if (factor != 0 && isSmallInteger(quantity.getAmount())) {
            return Long.parseLong(quantity.getAmount()) * factor;
        }
        BigDecimal exact = quantity.getNumericalAmount();
        return (inThousandths ? exact.movePointRight(3) : exact)
                .setScale(0, RoundingMode.CEILING)
                .longValue();
    }

    private static boolean isSmallInteger(String text) {
        for (int index = 0; index < text.length(); index++) {
            if (text.charAt(index) < '0' || text.charAt(index) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= SAFE_DIGITS;
    }

    /** The resources that a node must reserve for the pod while it starts and while it runs. */
    public static Resources requestedBy(Pod pod) {
        return requested(pod, false);
    }

    /**
     * Returns the resources that a node must reserve for the pod, with an assumed amount for each container that requests no CPU or no
     * memory.
     */
    static Resources assumedFor(Pod pod) {
        return requested(pod, true);
    }

    private static Resources requested(Pod pod, boolean assume) {
        Resources total = ContainerTotals.peak(
                pod.getSpec(), container -> of(pod, container, assume), NONE, Resources::plus, Resources::max);
        return total.replacedBy(requests(pod.getSpec().getResources()))
                .plus(parse(pod.getSpec().getOverhead()));
    }

    /** A container that is being resized counts with the larger of both sizes, unless the new size is infeasible. */
    private static Resources of(Pod pod, Container container, boolean assume) {
        Map<String, Quantity> wanted = requests(container.getResources());
        ContainerStatus status = statusWithResources(pod, container.getName());
        if (status == null) {
            return (assume ? new Resources(ASSUMED_CPU, ASSUMED_MEMORY, Map.of()) : NONE).replacedBy(wanted);
        }
        Resources largest = NONE;
        boolean hasCpu = !assume;
        boolean hasMemory = !assume;
        for (Map<String, Quantity> size : List.of(
                Objects.requireNonNullElse(status.getAllocatedResources(), Map.<String, Quantity>of()),
                requests(status.getResources()),
                isResizeInfeasible(pod) ? Map.<String, Quantity>of() : wanted)) {
            largest = largest.max(parse(size));
            hasCpu |= size.containsKey(CPU);
            hasMemory |= size.containsKey(MEMORY);
        }
        return new Resources(
                hasCpu ? largest.cpu : ASSUMED_CPU, hasMemory ? largest.memory : ASSUMED_MEMORY, largest.others);
    }

    private static @Nullable ContainerStatus statusWithResources(Pod pod, String container) {
        if (pod.getStatus() == null) {
            return null;
        }
        ContainerStatus found = statusWithResources(pod.getStatus().getContainerStatuses(), container);
        return found == null ? statusWithResources(pod.getStatus().getInitContainerStatuses(), container) : found;
    }

    private static @Nullable ContainerStatus statusWithResources(List<ContainerStatus> statuses, String container) {
        for (ContainerStatus status : statuses) {
            if (Objects.equals(status.getName(), container) && status.getResources() != null) {
                return status;
            }
        }
        return null;
    }

    private static boolean isResizeInfeasible(Pod pod) {
        for (PodCondition condition : pod.getStatus().getConditions()) {
            if (condition.getType().equals("PodResizePending") && "Infeasible".equals(condition.getReason())) {
                return true;
            }
        }
        return false;
    }

    private static Map<String, Quantity> requests(@Nullable ResourceRequirements resources) {
        return resources == null || resources.getRequests() == null ? Map.of() : resources.getRequests();
    }
}
