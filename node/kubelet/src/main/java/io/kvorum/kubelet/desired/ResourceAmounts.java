package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.linux.CgroupValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Requests and limits: CPU in millicores and memory in bytes; zero if unset. */
public record ResourceAmounts(long cpuRequestMilli, long cpuLimitMilli, long memoryRequest, long memoryLimit) {
    public static final ResourceAmounts NONE = new ResourceAmounts(0, 0, 0, 0);

    public static ResourceAmounts of(Container container) {
        return of(container.getResources());
    }

    /** A missing request defaults to the limit. */
    public static ResourceAmounts of(@Nullable ResourceRequirements resources) {
        if (resources == null) {
            return NONE;
        }
        Map<String, Quantity> requests = resources.getRequests();
        Map<String, Quantity> limits = resources.getLimits();
        long cpuLimit = milli(amount(limits, "cpu"));
        long memoryLimit = whole(amount(limits, "memory"));
        Quantity cpuRequest = amount(requests, "cpu");
        Quantity memoryRequest = amount(requests, "memory");
        return new ResourceAmounts(
                cpuRequest == null ? cpuLimit : milli(cpuRequest),
                cpuLimit,
                memoryRequest == null ? memoryLimit : whole(memoryRequest),
                memoryLimit);
    }

    public CgroupValues forCgroup() {
        return CgroupValues.of(cpuRequestMilli, cpuLimitMilli, memoryLimit);
    }

    boolean isSet() {
        return cpuRequestMilli > 0 || cpuLimitMilli > 0 || memoryRequest > 0 || memoryLimit > 0;
    }

    boolean isGuaranteed() {
        return cpuLimitMilli > 0 && memoryLimit > 0 && cpuRequestMilli == cpuLimitMilli && memoryRequest == memoryLimit;
    }

    ResourceAmounts plus(ResourceAmounts other) {
        return new ResourceAmounts(
                cpuRequestMilli + other.cpuRequestMilli,
                cpuLimitMilli + other.cpuLimitMilli,
                memoryRequest + other.memoryRequest,
                memoryLimit + other.memoryLimit);
    }

    ResourceAmounts max(ResourceAmounts other) {
        return new ResourceAmounts(
                Math.max(cpuRequestMilli, other.cpuRequestMilli),
                Math.max(cpuLimitMilli, other.cpuLimitMilli),
                Math.max(memoryRequest, other.memoryRequest),
                Math.max(memoryLimit, other.memoryLimit));
    }

    /** The larger of each amount; no limit counts as the largest. */
    public ResourceAmounts wider(ResourceAmounts other) {
        ResourceAmounts most = max(other);
        return most.withLimits(
                cpuLimitMilli == 0 || other.cpuLimitMilli == 0 ? 0 : most.cpuLimitMilli,
                memoryLimit == 0 || other.memoryLimit == 0 ? 0 : most.memoryLimit);
    }

    /** Uses these amounts where the other ones are unset. */
    ResourceAmounts under(ResourceAmounts other) {
        return new ResourceAmounts(
                other.cpuRequestMilli > 0 ? other.cpuRequestMilli : cpuRequestMilli,
                other.cpuLimitMilli > 0 ? other.cpuLimitMilli : cpuLimitMilli,
                other.memoryRequest > 0 ? other.memoryRequest : memoryRequest,
                other.memoryLimit > 0 ? other.memoryLimit : memoryLimit);
    }

    ResourceAmounts withLimits(long cpuMilli, long memoryBytes) {
        return new ResourceAmounts(cpuRequestMilli, cpuMilli, memoryRequest, memoryBytes);
    }

    private static @Nullable Quantity amount(@Nullable Map<String, Quantity> amounts, String name) {
        return amounts == null ? null : amounts.get(name);
    }

    public static long milli(@Nullable Quantity quantity) {
        return quantity == null
                ? 0
                : quantity.getNumericalAmount()
                        .multiply(BigDecimal.valueOf(1000))
                        .setScale(0, RoundingMode.UP)
                        .longValue();
    }

    public static long whole(@Nullable Quantity quantity) {
        return quantity == null
                ? 0
                : quantity.getNumericalAmount().setScale(0, RoundingMode.UP).longValue();
    }
}
