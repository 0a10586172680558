package io.kvorum.snapshots.restore;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The password in a server's token. Stateless. */
public final class ServerPassword {
    private ServerPassword() {}

    /**
     * Returns the password that matches the snapshot. Falls back to the token in the server's directory, because the configured token
     * may predate a rotation.
     *
     * @return the matching password; if neither token matches, the password of the given token, or else that of the token in the
     *     directory; empty if there is no token
     * @throws SnapshotOperationFailed if a token cannot be read
     */
    public static Optional<String> fitting(Inspection snapshot, Path serverDirectory, @Nullable String given) {
        Optional<String> wanted = of(serverDirectory, given);
        if (SnapshotBootstrapData.open(snapshot, wanted) instanceof SnapshotBootstrapData.Unfit) {
            Optional<String> present = of(serverDirectory, null);
            if (SnapshotBootstrapData.open(snapshot, present) instanceof SnapshotBootstrapData.Opened) {
                return present;
            }
        }
        return wanted;
    }

    /**
     * The password of the given token, or else of the one in the server's directory; empty if there is neither.
     *
     * @throws SnapshotOperationFailed if the token cannot be read
     */
    static Optional<String> of(Path serverDirectory, @Nullable String given) {
        Path file = NodeFile.TOKEN.inServer(serverDirectory);
        try {
            if (given != null) {
                return Optional.of(ServerToken.parse(given).password());
            }
            return ServerTokenFile.read(serverDirectory).map(ServerToken::password);
        } catch (PkiException e) {
            throw new SnapshotOperationFailed(
                    "the cluster's token cannot be read (%s): %s"
                            .formatted(given == null ? file : "--token", e.getMessage()),
                    e);
        }
    }
}
