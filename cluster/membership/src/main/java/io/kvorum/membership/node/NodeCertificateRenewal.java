package io.kvorum.membership.node;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.PkiException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Renews a node's certificates well before they expire, in the background, until it is closed. */
public final class NodeCertificateRenewal implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

    /** Bounds the time for which a node is rejected after its clock was set forward. */
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

    private final BackgroundTask task;

    /** Used only by the task, like the next field. */
    private long dueNanos = System.nanoTime();

    private boolean isPasswordKept;

    public NodeCertificateRenewal(NodeBootstrap enrolment, NodeCredentials credentials) {
        this.task = BackgroundTask.named("node-certificate-renewal")
                .every(EXPIRY_INTERVAL)
                .backoff(Duration.ofSeconds(5), Duration.ofMinutes(1))
                .expecting(IOException.class, UncheckedIOException.class, JoinRejected.class, PkiException.class)
                .uninterruptible()
                .build(() -> {
                    if (System.nanoTime() - dueNanos >= 0 || enrolment.hasExpired(credentials)) {
                        dueNanos = System.nanoTime();
                        enrolment.renew(credentials);
                        dueNanos += CHECK_INTERVAL.toNanos();
                    }
                    // Only once, so that an administrator can release the name of a running host.
                    if (!isPasswordKept) {
                        isPasswordKept = enrolment.keepPassword(credentials);
                    }
                });
    }

    public void start() {
        task.start();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
