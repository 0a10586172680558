package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.LabelSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Limits the work and memory that network policies may cost while they are expanded. Used by one thread. */
final class RuleBudget {
    /** Pairs of port and peer that apply to one pod in one direction. */
    static final long PER_POD = 100_000;
    /** Entries in the chains and sets for the pods of one namespace on this node. */
    static final long PER_NAMESPACE = 500_000;

    static final class Exceeded extends RuntimeException {
        private Exceeded() {
            super(null, null, false, false);
        }
    }

    private long left;

    RuleBudget(long entries) {
        this.left = entries;
    }

    /** @throws Exceeded before the entries are created; nothing is charged then */
    void charge(long entries) {
        if (entries > left) {
            throw new Exceeded();
        }
        left -= entries;
    }

    /** A peer counts once, and once more for each exception, label and value that it lists. */
    static long entries(List<Peer> peers) {
        long entries = peers.size();
        for (Peer peer : peers) {
            entries += switch (peer) {
                case Peer.Block block -> block.except().size();
                case Peer.Pods pods -> entries(pods.namespaces()) + entries(pods.pods());
            };
        }
        return entries;
    }

    private static int entries(@Nullable LabelSelector selector) {
        return selector == null
                ? 0
                : selector.getMatchLabels().size()
                        + selector.getMatchExpressions().stream()
                                .mapToInt(each -> 1 + each.getValues().size())
                                .sum();
    }
}
