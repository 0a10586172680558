package io.kvorum.certificates;

import io.kvorum.pki.CertificateReport.Line;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns twice a day, in the log and with an Event, about certificates that need attention: a year before a CA expires, because CAs are
 * not renewed automatically, and for other certificates once renewal must have failed. Not thread-safe.
 */
public final class ExpiryWarning {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryWarning.class);
    private static final Duration AUTHORITY = Duration.ofDays(365);
    /**
     * The remaining lifetime below which a leaf certificate causes a warning. Leaf certificates are normally renewed 120 days before
     * they expire.
     */
    private static final Duration LEAF = Duration.ofDays(30);

    private static final Duration EVERY = Duration.ofHours(12);
    /** K3s's Event reason, which dashboards and alerts match. */
    public static final String REASON = "CertificateExpirationWarning";

    private final Consumer<String> warning;
    private final InstantSource clock;
    private Instant lastTold = Instant.MIN;

    /** @param warning receives the message, which stays the same while it concerns the same certificates */
    public ExpiryWarning(Consumer<String> warning, InstantSource clock) {
        this.warning = warning;
        this.clock = clock;
    }

    public void look(List<Line> lines) {
        Instant now = clock.instant();
        // a clock that was set back must not suppress the warning for years
        if (!lastTold.isAfter(now) && lastTold.isAfter(now.minus(EVERY))) {
            return;
        }
        lastTold = now;
        String authorities = ending(lines, true, now.plus(AUTHORITY));
        if (!authorities.isEmpty()) {
            warn("CA certificates of this cluster expire soon; plan their rotation with `k3s certificate rotate-ca`: "
                    + authorities);
        }
        String leaves = ending(lines, false, now.plus(LEAF));
        if (!leaves.isEmpty()) {
            warn("Certificates of this node expire soon and could not be renewed; see the server's log: " + leaves);
        }
    }

    private void warn(String message) {
        LOG.atWarn().addKeyValue("detail", message).log("certificates expire soon");
        warning.accept(message);
    }

    private static String ending(List<Line> lines, boolean isOfAuthorities, Instant before) {
        return lines.stream()
                .filter(line -> line.usages().contains("CertSign") == isOfAuthorities
                        && line.ends().isBefore(before))
                .map(line -> "%s (%s) expires %s".formatted(line.subject(), line.file(), line.ends()))
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
