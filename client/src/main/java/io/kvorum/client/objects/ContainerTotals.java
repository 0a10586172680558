package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** Adds up the resources of a pod's containers, so that the scheduler and the kubelet agree. Pure functions. */
public final class ContainerTotals {
    private ContainerTotals() {}

    /**
     * Returns the largest total of the containers that run at the same time. An init container runs with the sidecars listed before it,
     * and the regular containers run with all sidecars.
     */
    public static <T> T peak(
            PodSpec spec, Function<Container, T> amount, T zero, BinaryOperator<T> plus, BinaryOperator<T> max) {
        T running = zero;
        T peak = zero;
        for (Container init : spec.getInitContainers()) {
            T starting = plus.apply(running, amount.apply(init));
            peak = max.apply(peak, starting);
            if ("Always".equals(init.getRestartPolicy())) {
                running = starting;
            }
        }
        for (Container container : spec.getContainers()) {
            running = plus.apply(running, amount.apply(container));
        }
        return max.apply(peak, running);
    }
}
