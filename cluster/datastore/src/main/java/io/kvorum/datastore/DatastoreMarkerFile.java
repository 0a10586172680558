package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.sql.endpoint.Datastore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that records which datastore a server uses, if the data directory does not otherwise show that. Without this file, a server
 * that lost its datastore endpoint, for example in a reinstallation, would create a new cluster and delete the old cluster's pods. Not
 * thread-safe.
 *
 * @param serverDirectory {@code <data-dir>/server}
 */
public record DatastoreMarkerFile(Path serverDirectory) {
    private Path file() {
        return NodeFile.DATASTORE_MARKER.inServer(serverDirectory);
    }

    /** Records the datastore, unless it is K3s's default {@code state.db}. */
    public void write(SelectedDatastore datastore) {
        if (Datastore.defaultIn(serverDirectory).file().equals(datastore.file())) {
            delete();
        } else {
            AtomicFile.write(file(), datastore.name() + "\n", "rw-------");
        }
    }

    boolean exists() {
        return Files.exists(file());
    }

    void delete() {
        AtomicFile.delete(file());
    }

    /** @throws OperatorError if the data directory shows that the server belonged to a cluster, so the empty datastore is the wrong one */
    public void rejectEmpty(SelectedDatastore datastore) {
        Path tls = NodeFile.TLS.inServer(serverDirectory);
        // Kvorum creates db/server before the CAs.
        boolean ranK3s = datastore.isShared()
                && Files.exists(NodeFile.SERVER_CA.inServer(serverDirectory))
                && !Files.exists(NodeFile.SERVER_STATE.inServer(serverDirectory));
        if (Files.exists(file()) || ranK3s) {
            throw new OperatorError(
                    ("%s holds no cluster, but this server belongs to one. Check the host, database and schema in"
                                    + " --datastore-endpoint, or restore the database; to start a new, empty cluster instead, delete %s")
                            .formatted(datastore.name(), ranK3s ? tls : file()));
        }
    }

    /** @throws OperatorError if another datastore is recorded */
    void rejectNewCluster() {
        if (!Files.exists(file())) {
            return;
        }
        try {
            throw new OperatorError(("this server's cluster is in another datastore (%s): set --datastore-endpoint or "
                            + "K3S_DATASTORE_ENDPOINT; to start a new cluster instead, delete %s")
                    .formatted(
                            Files.readString(file(), StandardCharsets.ISO_8859_1)
                                    .strip(),
                            file()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file(), e);
        }
    }
}
