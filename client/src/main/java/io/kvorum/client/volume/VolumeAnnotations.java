package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;

/** The annotations with which the volume binder, the scheduler and provisioners coordinate. */
public final class VolumeAnnotations {
    /** The volume whose data a restore or migration has put into this one. */
    public static final String DATA_ORIGIN = "kvorum.io/data-origin";

    /** The PersistentVolumeClaim annotation that names the node selected for the claim's pod. */
    public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    /** On a claim: the provisioner that is to create its volume. */
    public static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

    /** On a claim: the provisioner that is to create its volume, in the annotation that legacy provisioners read. */
    public static final String OLD_PROVISIONER = "volume.beta.kubernetes.io/storage-provisioner";

    /** On a claim: binding has completed, so the claim is Lost if its volume is missing. */
    public static final String BIND_COMPLETED = "pv.kubernetes.io/bind-completed";

    /** On a claim or a volume: it was bound by the controller, not pre-bound by a user. */
    public static final String BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

    /** On a volume: the provisioner that created it and deletes it. */
    public static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

    private VolumeAnnotations() {}

    public static Optional<String> of(HasMetadata object, String annotation) {
        return Optional.ofNullable(object.getMetadata().getAnnotations())
                .flatMap(all -> Optional.ofNullable(all.get(annotation)));
    }
}
