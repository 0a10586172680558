package io.kvorum.kubelet.image;

import java.util.List;
import java.util.Set;

/** The images on this node. Calls block briefly. */
public interface StoredImages {
    /**
     * One image.
     *
     * @param isReplaceable true if it is known to be available from a registry or another node
     */
    record StoredImage(String id, List<String> names, boolean isReplaceable) {}

    List<StoredImage> all();

    /** The IDs of images that containers use, that this node's pods reference, or that are never removed. */
    Set<String> used();

    /** The IDs of images that this node keeps so that it can take pods over. */
    Set<String> copies();

    void remove(String id);

    /** The usage of the image file system. */
    double usedPercent();
}
