package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.ImagePlan;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The images that the site has without a registry: this node's copies, and the images of the other nodes. Thread-safe. */
public interface SiteImages {
    /** For a node that knows nothing about its site. */
    SiteImages NONE = new SiteImages() {};

    /**
     * An image on this node, under another name than the pod's.
     *
     * @param isSettled true if it counts as present for this pod, so that only the policy Always asks the registry
     */
    record Copy(String reference, boolean isImported, boolean isSettled) {}

    /** Returns true if the policy Always must fail without the registry. */
    default boolean requiresRegistry() {
        return true;
    }

    /** Returns true if the pod's template is not the one with which its workload last started the image. */
    default boolean isRollout(Pod pod, String image) {
        return false;
    }

    /** Returns false if {@link #laterImport} need not be called for this node's import with the ID. Asks no other node. */
    default boolean mayHaveLaterImport(Pod pod, String image, String id) {
        return false;
    }

    /** Returns another image that a trusted node has imported after this one, under the same name, and copies it if necessary. */
    default Optional<Copy> laterImport(Pod pod, String image) throws InterruptedException {
        return Optional.empty();
    }

    /** Returns the version that the pod's workload last ran, if it is here and came from a registry. Asks no other node. */
    default Optional<Copy> find(Pod pod, String image) {
        return Optional.empty();
    }

    /** Returns the best version that the site has, after copying it if necessary; empty also if that is this node's image of that name. */
    default Optional<Copy> obtain(Pod pod, String image) throws InterruptedException {
        return Optional.empty();
    }

    /** Runs a pull after other nodes' pulls of that image have ended and their layers are here. */
    default void inTurn(ImagePlan.Key image, BooleanSupplier isNeeded, Runnable pull) throws InterruptedException {
        pull.run();
    }
}
