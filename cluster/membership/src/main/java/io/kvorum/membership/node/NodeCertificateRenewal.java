package io.kvorum.membership.node;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a node's certificates well before they expire, on a dedicated thread, until it is closed. */
public final class NodeCertificateRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificateRenewal.class);
    private static final Duration LOOK = Duration.ofHours(1);

    private final NodeBootstrap enrolment;
    private final NodeCredentials credentials;
    private final CountDownLatch closing = new CountDownLatch(1);

    public NodeCertificateRenewal(NodeBootstrap enrolment, NodeCredentials credentials) {
        this.enrolment = enrolment;
        this.credentials = credentials;
    }

    public void start() {
        Thread.ofVirtual().name("certificate-renewal").start(this::run);
    }

    private void run() {
        try {
            do {
                look();
            } while (!closing.await(LOOK.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        try {
            enrolment.renew(credentials);
        } catch (IOException | RuntimeException failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to renew the node's certificates, retrying");
        }
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
