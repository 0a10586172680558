package io.kvorum.snapshot.catalogue;

/**
 * Identifies the data in a snapshot. The time of saving does not, because a member can lag and a clock can be wrong.
 *
 * @param cluster the UID of the kube-system namespace; empty if there is none
 * @param isStale true if no quorum confirmed that the data was current
 * @param isEmpty true if there are no Kubernetes objects
 */
public record DataVersion(String cluster, long revision, boolean isStale, boolean isEmpty) {
    /** Returns true if a snapshot of this data is at least as useful for a restore as one of the other. */
    boolean supersedes(DataVersion other) {
        return other.isEmpty
                || (!isEmpty
                        && (other.isStale || !isStale)
                        && cluster.equals(other.cluster)
                        && revision >= other.revision);
    }
}
