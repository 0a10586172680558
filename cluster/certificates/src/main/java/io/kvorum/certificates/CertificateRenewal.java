package io.kvorum.certificates;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.CertificateReport.Line;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerCertificates;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a running server's certificates before they expire, or when their files were removed. Runs in the background, and exports
 * each certificate's remaining lifetime as K3s's metric.
 */
public final class CertificateRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);
    private static final Duration EVERY = Duration.ofSeconds(30);

    private final ServerCertificates certificates;
    private final Path dataDirectory;
    private final InstantSource clock;
    private final Listener listener;
    private final Gauge left;
    private final BackgroundTask task;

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
        this.dataDirectory = dataDirectory;
        this.clock = clock;
        this.listener = listener;
        this.left = Gauge.builder()
                .name("k3s_certificate_expiration_seconds")
                .help("Remaining lifetime of the certificates of this node, in seconds.")
                .labelNames("subject", "usages")
                .register(metrics);
        this.task = BackgroundTask.named("server-certificate-renewal")
                .every(EVERY)
                .backoff(Duration.ofSeconds(1), EVERY)
                .expecting(UncheckedIOException.class, PkiException.class)
                .uninterruptible()
                .build(this::look);
    }

    void start() {
        task.start();
    }

    /** Checks all certificates once. */
    void look() {
        List<Path> renewed = certificates.renewDue();
        renewed.forEach(file -> LOG.atInfo().addKeyValue("file", file).log("renewed a certificate"));
        if (renewed.stream().anyMatch(file -> file.endsWith("client-admin.crt"))) {
            listener.adminRenewed();
        }
        List<Line> lines = certificates.inUse(dataDirectory, clock.instant());
        show(lines);
        listener.seen(lines);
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
        task.cancel();
    }
}
