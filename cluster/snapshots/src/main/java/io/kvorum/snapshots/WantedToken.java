package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.Inspection;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The token by which somebody wants to open a snapshot. */
@FunctionalInterface
public interface WantedToken {
    Optional<String> password(Inspection snapshot);

    /** That one, though another would fit; without one that of the server's folder. */
    static WantedToken exactly(Path serverFolder, @Nullable String token) {
        return snapshot -> ServerPassword.of(serverFolder, token);
    }

    /** One that may be from before a rotation, as {@link ServerPassword#fitting}. */
    static WantedToken ofSettings(Path serverFolder, @Nullable String token) {
        return snapshot -> ServerPassword.fitting(snapshot, serverFolder, token);
    }
}
