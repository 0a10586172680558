package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the controller of an object from its owner references. Pure functions. */
public final class Owners {
    private Owners() {}

    public static Optional<OwnerReference> controllerOf(HasMetadata object) {
        for (OwnerReference owner : object.getMetadata().getOwnerReferences()) {
            if (OptionalFields.isTrue(owner.getController())) {
                return Optional.of(owner);
            }
        }
        return Optional.empty();
    }

    /** Returns true if the object's controller is of this kind; false if the object is null. */
    public static boolean isControlledByKind(@Nullable HasMetadata object, String kind) {
        return object != null
                && controllerOf(object)
                        .filter(owner -> owner.getKind().equals(kind))
                        .isPresent();
    }

    public static boolean isControlledBy(HasMetadata object, HasMetadata owner) {
        return controllerOf(object)
                .map(reference -> reference.getUid().equals(owner.getMetadata().getUid()))
                .orElse(false);
    }

    public static OwnerReference controllerReference(HasMetadata owner) {
        OwnerReference reference = new OwnerReference();
        reference.setApiVersion(owner.getApiVersion());
        reference.setKind(owner.getKind());
        reference.setName(owner.getMetadata().getName());
        reference.setUid(owner.getMetadata().getUid());
        reference.setController(true);
        reference.setBlockOwnerDeletion(true);
        return reference;
    }
}
