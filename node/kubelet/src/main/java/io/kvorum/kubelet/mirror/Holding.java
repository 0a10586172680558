package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.ImageRecords;
import org.jspecify.annotations.Nullable;

/**
 * A node's response about one image.
 *
 * @param content null if the node has no version that the namespace may use
 */
record Holding(@Nullable Content content, Turn turn) {
    /** The progress of the node's pull from the registry. */
    enum Turn {
        NONE,
        /** It asks the other nodes whether they are pulling. */
        ASKING,
        PULLING
    }

    /**
     * @param isPrivate true if only some namespaces may use it
     * @param isNamed true if it was pulled or imported on that node, and is no copy
     * @param importMillis the time of its import on that node, or on the node from which it came; 0 if it was pulled
     */
    record Content(
            ImageVersion version, ImageRecords.Target target, boolean isPrivate, boolean isNamed, long importMillis) {
        /** Validates the fields, because another node writes them. */
        Content {
            if (!ImageVersion.isDigest(target.digest())
                    || !(version.isImported() || version.digest().equals(target.digest()))) {
                throw new IllegalArgumentException("the manifest's digest is invalid");
            }
        }

        Content importedAt(long millis) {
            return new Content(version, target, isPrivate, isNamed, millis);
        }
    }
}
