package io.kvorum.apiserver.admission.plugin;

/** The default time for which pods tolerate a node that is not ready or unreachable. */
public record NodeTolerationDefaults(int notReadySeconds, int unreachableSeconds) {
    /** The upstream default of five minutes. */
    public static final NodeTolerationDefaults STANDARD = new NodeTolerationDefaults(300, 300);
}
