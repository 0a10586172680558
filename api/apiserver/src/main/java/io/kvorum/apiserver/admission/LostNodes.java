package io.kvorum.apiserver.admission;

/** The default time for which pods tolerate a node that is not ready or unreachable. */
public record LostNodes(int notReadySeconds, int unreachableSeconds) {
    /** Upstream's five minutes. */
    public static final LostNodes STANDARD = new LostNodes(300, 300);
}
