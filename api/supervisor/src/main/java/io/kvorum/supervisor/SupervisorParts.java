package io.kvorum.supervisor;

import io.kvorum.pki.ServerCertificates;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dependencies of the supervisor.
 *
 * @param serverDirectory {@code <data-dir>/server}
 * @param isReady whether this server's API is ready
 * @param joinedBy receives the host name or address at which a caller with a valid token reached this server
 * @param tunnels accepts node tunnels; null if they are disabled
 */
public record SupervisorParts(
        Path serverDirectory,
        ServerCertificates certificates,
        JoinTokens tokens,
        ClusterApi cluster,
        ClusterSettings settings,
        BooleanSupplier isReady,
        Consumer<String> joinedBy,
        @Nullable NodeTunnels tunnels) {}
