package io.kvorum.supervisor;

import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.revocation.RevokedNodes;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Dependencies of the supervisor.
 *
 * @param serverDirectory {@code <data-dir>/server}
 * @param isReady whether this server's API is ready
 * @param tunnels accepts node tunnels; null if they are disabled
 */
public record SupervisorParts(
        Path serverDirectory,
        ServerCertificates certificates,
        JoinTokens tokens,
        ClusterApi cluster,
        ClusterSettings settings,
        BooleanSupplier isReady,
        ServingNames names,
        @Nullable NodeTunnels tunnels,
        RevokedNodes revoked,
        NameHolders holders) {}
