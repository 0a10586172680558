package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Status;

/** Kvorum's access to package-private methods of JRaft's node. Stateless. */
public final class NodeInternals {
    private NodeInternals() {}

    /** Returns true if the node's newest configuration, which need not be committed, lists it as a learner. */
    public static boolean isLearner(NodeImpl node) {
        return node.getConf().containsLearner(node.getServerId());
    }

    /**
     * Restarts a follower's election timeout. It keeps its term and its vote, and has no leader until the next heartbeat. The caller holds
     * the node's write lock.
     */
    public static void restartElectionTimeout(NodeImpl node) {
        node.increaseTermTo(node.getCurrentTerm(), Status.OK());
    }
}
