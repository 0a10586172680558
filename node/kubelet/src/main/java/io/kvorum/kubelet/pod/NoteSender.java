package io.kvorum.kubelet.pod;

import java.util.function.UnaryOperator;

/** Queues an update of a {@link ContainerNote} for the pod worker's thread. Thread-safe. */
@FunctionalInterface
interface NoteSender {
    void send(String container, UnaryOperator<ContainerNote> change);

    /** Applies the change only if the state still belongs to the container with this ID. */
    default void about(String id, String container, UnaryOperator<ContainerNote> change) {
        send(container, old -> old.probed().filter(id::equals).isPresent() ? change.apply(old) : old);
    }
}
