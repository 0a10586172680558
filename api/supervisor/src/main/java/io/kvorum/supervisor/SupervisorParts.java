package io.kvorum.supervisor;

import io.kvorum.pki.ServerCertificates;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the supervisor works with.
 *
 * @param serverFolder {@code <data-dir>/server}
 * @param isReady whether this server can answer from the API
 * @param joinedBy hears under which host name or address somebody with a valid token reached this server
 * @param tunnels takes in what nodes hold open; null where there are none
 */
public record SupervisorParts(
        Path serverFolder,
        ServerCertificates certificates,
        JoinTokens tokens,
        ClusterApi cluster,
        ClusterSettings settings,
        BooleanSupplier isReady,
        Consumer<String> joinedBy,
        @Nullable NodeTunnels tunnels) {}
