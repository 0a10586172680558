package io.kvorum.controllers.daemonset;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes and pods of one revision of a DaemonSet, with running totals, so that the time to process a change on one node does not
 * depend on the cluster's size. {@link #markChanged} is thread-safe; only the DaemonSet's worker may call the other methods.
 */
final class DaemonPodIndex {

    /** Node counts. {@code outdated} counts the nodes that should run a pod and have an active pod of another revision. */
    record Counts(int desired, int scheduled, int misscheduled, int ready, int available, int updated, int outdated) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0, 0);

        Counts plus(Counts other, int factor) {
            return new Counts(
                    desired + factor * other.desired,
                    scheduled + factor * other.scheduled,
                    misscheduled + factor * other.misscheduled,
                    ready + factor * other.ready,
                    available + factor * other.available,
                    updated + factor * other.updated,
                    outdated + factor * other.outdated);
        }
    }

    private record Share(Counts counts, List<String> hashes) {}

    private final String version;
    private final Set<String> changed = new TreeSet<>();
    private final Map<String, Share> shares = new HashMap<>();
    private final Map<String, Integer> podsByHash = new HashMap<>();
    private final Map<String, RollingUpdate.Place> unfinished = new TreeMap<>();
    private Counts total = Counts.NONE;

    DaemonPodIndex(String version) {
        this.version = version;
    }

    boolean isOf(String otherVersion) {
        return version.equals(otherVersion);
    }

    synchronized void markChanged(String node) {
        changed.add(node);
    }

    synchronized SortedSet<String> takeChanged() {
        SortedSet<String> taken = new TreeSet<>(changed);
        changed.clear();
        return taken;
    }

    /** Replaces all that is known about one node. */
    void put(NodePods node) {
        Share share = new Share(node.counts(), node.hashes());
        Share before = share.counts.equals(Counts.NONE) && share.hashes.isEmpty()
                ? shares.remove(node.name())
                : shares.put(node.name(), share);
        if (before != null) {
            add(before, -1);
        }
        add(share, 1);
        RollingUpdate.Place place = node.place();
        if (node.fit() == NodePods.Fit.SHOULD_RUN && (place.old().isPresent() || !place.isNewAvailable())) {
            unfinished.put(node.name(), place);
        } else {
            unfinished.remove(node.name());
        }
    }

    private void add(Share share, int factor) {
        total = total.plus(share.counts, factor);
        for (String hash : share.hashes) {
            if (podsByHash.merge(hash, factor, Integer::sum) == 0) {
                podsByHash.remove(hash);
            }
        }
    }

    Counts total() {
        return total;
    }

    boolean hasPodsOf(String hash) {
        return podsByHash.containsKey(hash);
    }

    /** The nodes that matter to a rolling update, by name: those with an old pod or without an available new one. */
    List<RollingUpdate.Place> unfinished() {
        return List.copyOf(unfinished.values());
    }
}
