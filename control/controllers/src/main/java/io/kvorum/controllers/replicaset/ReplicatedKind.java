package io.kvorum.controllers.replicaset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import org.jspecify.annotations.Nullable;

/** The common view of ReplicaSets and ReplicationControllers: replicas, selector, template and status. */
interface ReplicatedKind<T extends HasMetadata> {
    Class<T> kind();

    /** Returns the kind as written in owner references. */
    String kindName();

    int replicas(T object);

    /** Returns the object's pod selector; null if the object selects no pods. */
    @Nullable
    LabelSelector selector(T object);

    PodTemplateSpec template(T object);

    int minReadySeconds(T object);

    /** Returns true if the status has {@code terminatingReplicas}. */
    boolean countsTerminating();

    ReplicaStatus status(T object);

    /** Returns a copy with the given status and ReplicaFailure condition. */
    T withStatus(T object, ReplicaStatus status, String now);
}
