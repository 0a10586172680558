package io.kvorum.kubelet.pod.state;

import java.util.function.UnaryOperator;

/** Queues an update of a {@link ContainerRecord} for the pod worker's thread. Thread-safe. */
@FunctionalInterface
public interface ContainerRecordUpdater {
    void send(String container, UnaryOperator<ContainerRecord> change);

    /** Applies the change only if the state still belongs to the container with this ID. */
    default void about(String id, String container, UnaryOperator<ContainerRecord> change) {
        send(container, old -> old.probed().filter(id::equals).isPresent() ? change.apply(old) : old);
    }
}
