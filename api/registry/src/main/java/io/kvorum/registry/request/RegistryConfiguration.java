package io.kvorum.registry.request;

import io.kvorum.registry.cache.CacheBudget;
import java.time.Duration;
import java.util.List;

/**
 * Settings of the registry.
 *
 * @param serviceRanges the service CIDRs, primary first, such as {@code 10.43.0.0/16}
 * @param nodePorts the range of node ports
 * @param eventLifetime how long an Event is kept after its last change
 * @param seal encrypts values at rest
 * @param history how long old revisions stay readable before compaction
 */
public record RegistryConfiguration(
        List<String> serviceRanges,
        PortRange nodePorts,
        CacheBudget cache,
        Duration eventLifetime,
        Duration history,
        ValueEncryption seal) {
    /** K3s's defaults. */
    public static final RegistryConfiguration STANDARD = new RegistryConfiguration(
            List.of("10.43.0.0/16"),
            new PortRange(30000, 32767),
            CacheBudget.STANDARD,
            Duration.ofHours(1),
            Duration.ofMinutes(5),
            ValueEncryption.none());

    public RegistryConfiguration {
        serviceRanges = List.copyOf(serviceRanges);
        if (serviceRanges.isEmpty()) {
            throw new IllegalArgumentException("at least one service CIDR is required, such as 10.43.0.0/16");
        }
    }

    /** An inclusive range of ports. */
    public record PortRange(int first, int last) {
        public PortRange {
            if (first < 1 || last > 65535 || first > last) {
                throw new IllegalArgumentException("invalid port range: " + first + "-" + last);
            }
        }

        public boolean contains(int port) {
            return port >= first && port <= last;
        }

        public int size() {
            return last - first + 1;
        }

        @Override
        public String toString() {
            return first + "-" + last;
        }
    }
}
