package io.kvorum.snapshots.restore;

import io.kvorum.snapshot.catalogue.Inspection;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Selects the token with which to decrypt a snapshot. */
@FunctionalInterface
public interface TokenSelection {
    Optional<String> password(Inspection snapshot);

    /** Selects exactly this token, even if another would match. If no token is given, selects the token in the server's directory. */
    static TokenSelection exactly(Path serverDirectory, @Nullable String token) {
        return snapshot -> ServerPassword.of(serverDirectory, token);
    }

    /** A token that may predate a rotation; see {@link ServerPassword#fitting}. */
    static TokenSelection ofSettings(Path serverDirectory, @Nullable String token) {
        return snapshot -> ServerPassword.fitting(snapshot, serverDirectory, token);
    }
}
