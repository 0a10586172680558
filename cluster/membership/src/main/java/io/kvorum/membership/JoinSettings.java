package io.kvorum.membership;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a server needs to join a cluster.
 *
 * @param folder {@code <data-dir>/server}
 * @param server one of the cluster's; null when those last known are to be asked
 * @param token null for the one in the folder
 * @param agentToken null when agents join by the server's
 * @param critical by flag: what must be the same on all servers
 */
public record JoinSettings(
        Path folder,
        @Nullable URI server,
        @Nullable String token,
        @Nullable String agentToken,
        SortedMap<String, String> critical) {
    public JoinSettings {
        critical = Collections.unmodifiableSortedMap(new TreeMap<>(critical));
    }

    /** Hides the tokens. */
    @Override
    public String toString() {
        return "JoinSettings[%s, %s]".formatted(folder, server);
    }
}
