package io.kvorum.kubelet.image;

import java.util.List;
import java.util.Set;

/** The images on this node. Blocks shortly. */
public interface StoredImages {
    /**
     * One image.
     *
     * @param isReplaceable whether a registry is known to have it
     */
    record StoredImage(String id, List<String> names, boolean isReplaceable) {}

    List<StoredImage> all();

    /** By id, those that containers were made from, that pods of this node name, or that are to stay whatever happens. */
    Set<String> used();

    void remove(String id);

    /** How full the disk is that they lie on. */
    double usedPercent();
}
