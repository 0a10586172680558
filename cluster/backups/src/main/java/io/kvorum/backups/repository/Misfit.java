package io.kvorum.backups.repository;

import java.time.Instant;

/**
 * A volume for which a server's disk has no space.
 *
 * @param bytes the least space that the volume's backup needs on that server */
public record Misfit(String server, long bytes, Instant measured) {
    public String describe() {
        return "it needs at least %d MiB on %s".formatted(Math.ceilDiv(bytes, 1 << 20), server);
    }
}
