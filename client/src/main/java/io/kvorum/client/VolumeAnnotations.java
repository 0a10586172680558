package io.kvorum.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;

/** The annotations with which the volume binder, the scheduler and provisioners coordinate. */
public final class VolumeAnnotations {
    /** On a claim: the node that its pod is going to run on. */
    public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    /** On a claim: who is asked to make a volume for it. */
    public static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

    /** The same, for provisioners of before. */
    public static final String OLD_PROVISIONER = "volume.beta.kubernetes.io/storage-provisioner";

    /** On a claim: it has had its volume, which is therefore lost when it is not there. */
    public static final String BIND_COMPLETED = "pv.kubernetes.io/bind-completed";

    /** On a claim or a volume: the binder chose the other one, no person did. */
    public static final String BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

    /** On a volume: who made it and removes it. */
    public static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

    private VolumeAnnotations() {}

    public static Optional<String> of(HasMetadata object, String annotation) {
        return Optional.ofNullable(object.getMetadata().getAnnotations())
                .flatMap(all -> Optional.ofNullable(all.get(annotation)));
    }
}
