package io.kvorum.client.failover;

/**
 * The reason why a pod does not leave a failed node within seconds.
 *
 * @param cause a clause about the pod, such as {@code it writes to the hostPath /data}
 */
public record StayReason(Kind kind, String cause) {
    /** The kinds of volumes are in the order of their precedence. */
    public enum Kind {
        NODE_AGENT("Use a Deployment if the pod can run on any node."),
        LOCAL_VOLUME("Use a replicated volume."),
        HOST_PATH(
                "Use a replicated volume, mount the path read-only, or set tolerationSeconds if its data may be lost."),
        UNFENCED_VOLUME("Use a replicated volume, or a ReadWriteMany claim if two pods may write at the same time."),
        ATTACHED_VOLUME("Use a replicated volume, or mark a failed node out of service."),
        PINNED("Let the pod run on another node too."),
        NO_CONTROLLER("Use a Deployment."),
        STATEFUL_SET("Use a replicated volume or a Deployment, or add replicas."),
        TOLERATION("Remove the toleration.");

        private final String fix;

        Kind(String fix) {
            this.fix = fix;
        }

        /** Returns a sentence that tells how to let the pod move. */
        public String fix() {
            return fix;
        }

        /** Returns true if a replacement would start on another node, with other data or as a second writer. */
        public boolean endangersData() {
            return this == HOST_PATH || this == UNFENCED_VOLUME;
        }
    }
}
