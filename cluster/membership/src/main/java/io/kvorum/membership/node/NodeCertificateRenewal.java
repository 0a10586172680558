package io.kvorum.membership.node;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.PkiException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Renews a node's certificates well before they expire, in the background, until it is closed. */
public final class NodeCertificateRenewal implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

    private final BackgroundTask task;

    public NodeCertificateRenewal(NodeBootstrap enrolment, NodeCredentials credentials) {
        this.task = BackgroundTask.named("node-certificate-renewal")
                .every(CHECK_INTERVAL)
                .backoff(Duration.ofSeconds(5), CHECK_INTERVAL)
                .expecting(IOException.class, UncheckedIOException.class, JoinRejected.class, PkiException.class)
                .uninterruptible()
                .build(() -> enrolment.renew(credentials));
    }

    public void start() {
        task.start();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
