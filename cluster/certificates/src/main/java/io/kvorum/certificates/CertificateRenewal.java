package io.kvorum.certificates;

import io.kvorum.pki.CertificateReport;
import io.kvorum.pki.CertificateReport.Line;
import io.kvorum.pki.ServerCertificates;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a running server's certificates before they expire, or when their files were removed. Runs on a virtual thread, and exports
 * each certificate's remaining lifetime as K3s's metric.
 */
public final class CertificateRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);
    private static final Duration EVERY = Duration.ofSeconds(30);

    private final ServerCertificates certificates;
    private final CertificateReport report;
    private final InstantSource clock;
    private final Listener listener;
    private final Gauge left;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Receives certificate updates, on the renewal thread. */
    public interface Listener {
        /** Signals that copies of the admin certificate must be rewritten. */
        void adminRenewed();

        /** Receives the current certificates after each check. */
        void seen(List<Line> lines);
    }

    CertificateRenewal(
            ServerCertificates certificates,
            Path dataDirectory,
            InstantSource clock,
            PrometheusRegistry metrics,
            Listener listener) {
        this.certificates = certificates;
        this.report = new CertificateReport(dataDirectory);
        this.clock = clock;
        this.listener = listener;
        this.left = Gauge.builder()
                .name("k3s_certificate_expiration_seconds")
                .help("Remaining lifetime of the certificates of this node, in seconds.")
                .labelNames("subject", "usages")
                .register(metrics);
    }

    void start() {
        Thread.ofVirtual().name("certificates").start(this::run);
    }

    private void run() {
        try {
            do {
                look();
            } while (!closed.await(EVERY.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Checks all certificates once. A full disk or a damaged file is reported and retried. */
    void look() {
        try {
            List<Path> renewed = certificates.renewDue();
            renewed.forEach(file -> LOG.atInfo().addKeyValue("file", file).log("renewed a certificate"));
            if (renewed.stream().anyMatch(file -> file.endsWith("client-admin.crt"))) {
                listener.adminRenewed();
            }
            List<Line> lines = report.lines(List.of(), clock.instant());
            show(lines);
            listener.seen(lines);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("failed to check or renew certificates, retrying");
        }
    }

    void show(List<Line> lines) {
        Instant now = clock.instant();
        Set<List<String>> current = new HashSet<>();
        for (Line line : lines) {
            String usages = String.join(",", line.usages());
            left.labelValues(line.subject(), usages)
                    .set((double) Duration.between(now, line.ends()).toSeconds());
            current.add(List.of(line.subject(), usages));
        }
        left.removeIf(labels -> !current.contains(labels));
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
