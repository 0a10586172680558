package io.kvorum.controllers.replicaset;

import java.util.Optional;

/** The replica counts that both kinds report, and any failure to create or delete pods. */
record ReplicaStatus(
        int replicas,
        int fullyLabeled,
        int ready,
        int available,
        int terminating,
        long observedGeneration,
        Optional<Failure> failure) {
    /** The reason {@code FailedCreate} or {@code FailedDelete}, with the server's error message. */
    record Failure(String reason, String message) {}
}
