package io.kvorum.apiserver.admission;

/** How long pods stay on a node that is lost to the cluster, unless they say so themselves. */
public record LostNodes(int notReadySeconds, int unreachableSeconds) {
    /** Upstream's five minutes. */
    public static final LostNodes STANDARD = new LostNodes(300, 300);
}
