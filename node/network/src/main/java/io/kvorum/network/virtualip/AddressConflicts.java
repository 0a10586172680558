package io.kvorum.network.virtualip;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports foreign hosts that answer for a virtual IP. One thread reports; any thread may read the problems. */
final class AddressConflicts {
    private static final Logger LOG = LoggerFactory.getLogger(AddressConflicts.class);
    /** Shorter than the lifetime of an Event. */
    private static final long REPEAT_MILLIS = Duration.ofMinutes(30).toMillis();

    /** Longer than the pause between two checks for other hosts. */
    private static final long LIFETIME_MILLIS = Duration.ofSeconds(45).toMillis();
    /** A shorter conflict is not reported as a problem. */
    private static final long CONFIRMATION_MILLIS = Duration.ofSeconds(10).toMillis();

    private record Sighting(String description, long firstMillis, long lastMillis) {}

    private record Conflict(InetAddress address, boolean isHeld, boolean isOfRival) {}

    private final Consumer<String> warning;
    private final Map<Conflict, Long> reportedAtMillis = new LinkedHashMap<>();
    private volatile @Nullable Sighting sighting;

    AddressConflicts(Consumer<String> warning) {
        this.warning = warning;
    }

    /** @param isHeld true if this server holds the address too, which only the leader does */
    void report(InetAddress address, Mac host, boolean isHeld, long nowMillis) {
        String description =
                "the foreign host %s answers for the virtual IP %s".formatted(host, address.getHostAddress());
        if (!note(new Conflict(address, isHeld, false), description, nowMillis)) {
            return;
        }
        var entry = (isHeld ? LOG.atError() : LOG.atWarn())
                .addKeyValue("address", address.getHostAddress())
                .addKeyValue("host", host);
        if (isHeld) {
            entry.log(
                    "another host also answers for the virtual IP; remove the address from that host, or exclude it from proxy ARP");
            warning.accept(
                    "The host %s also answers for the virtual IP %s. Remove the address from that host, or exclude it from proxy ARP."
                            .formatted(host, address.getHostAddress()));
        } else {
            entry.log("not taking the virtual IP, because another host answers for it");
        }
    }

    void reportRival(InetAddress address, Mac host, long nowMillis) {
        String description =
                "the server %s of another cluster has the same virtual IP %s".formatted(host, address.getHostAddress());
        if (note(new Conflict(address, false, true), description, nowMillis)) {
            LOG.atError()
                    .addKeyValue("address", address.getHostAddress())
                    .addKeyValue("host", host)
                    .log(
                            "another cluster has the same virtual IP, which the older cluster keeps; uninstall the newer one, or change its address");
            warning.accept("The server %s of another cluster has the same virtual IP %s."
                    .formatted(host, address.getHostAddress()));
        }
    }

    /** Returns true if the conflict must be logged. */
    private boolean note(Conflict conflict, String description, long nowMillis) {
        sighting = new Sighting(
                description, current(nowMillis).map(Sighting::firstMillis).orElse(nowMillis), nowMillis);
        Long reported = reportedAtMillis.get(conflict);
        if (reported != null && nowMillis - reported < REPEAT_MILLIS) {
            return false;
        }
        reportedAtMillis.put(conflict, nowMillis);
        return true;
    }

    List<NodeProblem> problems(long nowMillis) {
        return current(nowMillis).filter(seen -> seen.lastMillis() - seen.firstMillis() >= CONFIRMATION_MILLIS).stream()
                .map(seen -> new NodeProblem(ProblemKind.VIRTUAL_IP_CONFLICT, seen.description()))
                .toList();
    }

    private Optional<Sighting> current(long nowMillis) {
        return Optional.ofNullable(sighting).filter(seen -> nowMillis - seen.lastMillis() < LIFETIME_MILLIS);
    }
}
