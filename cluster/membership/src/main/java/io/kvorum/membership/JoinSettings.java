package io.kvorum.membership;

import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a server joins a cluster.
 *
 * @param directory {@code <data-dir>/server}
 * @param server a server of the cluster; null to use the last known servers
 * @param token null to use the token on disk
 * @param agentToken null if agents join with the server token
 * @param critical the flags that must match on all servers
 */
public record JoinSettings(
        Path directory,
        @Nullable URI server,
        @Nullable String token,
        @Nullable String agentToken,
        SortedMap<String, String> critical) {
    /** The critical flags of a witness, on which none of the cluster's flags has an effect. */
    public static final SortedMap<String, String> OF_WITNESS =
            Collections.unmodifiableSortedMap(new TreeMap<>(Map.of("witness", "true")));

    public JoinSettings {
        critical = Collections.unmodifiableSortedMap(new TreeMap<>(critical));
    }

    /** Returns the settings for the last known servers only. The CA on disk verifies them, also if the token has been rotated since. */
    public JoinSettings withoutServer() {
        String pinned = Optional.ofNullable(token)
                .flatMap(given -> ServerTokenFile.read(directory)
                        .map(own -> new ServerToken(
                                        own.caHash(),
                                        own.user(),
                                        ServerToken.parse(given).password())
                                .secureForm()))
                .orElse(token);
        return new JoinSettings(directory, null, pinned, agentToken, critical);
    }

    boolean isOfWitness() {
        return critical.equals(OF_WITNESS);
    }

    /** Hides the tokens. */
    @Override
    public String toString() {
        return "JoinSettings[%s, %s]".formatted(directory, server);
    }
}
