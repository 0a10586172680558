package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import io.kvorum.sql.Datastore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Names the datastore of a server whose disk does not show it: started without its endpoint, such as after an installation
 * that did not repeat it, that server would begin a new cluster and delete the pods of the old one. One thread.
 *
 * @param serverFolder {@code <data-dir>/server}
 */
public record DatastoreNote(Path serverFolder) {
    private Path file() {
        return serverFolder.resolve("db/server/datastore");
    }

    /** K3s's {@code state.db} is found without a note. */
    public void write(ChosenDatastore datastore) {
        if (Datastore.defaultIn(serverFolder).file().equals(datastore.file())) {
            delete();
        } else {
            AtomicFile.write(file(), datastore.name() + "\n", "rw-------");
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file(), e);
        }
    }

    /** @throws OperatorError if this disk shows that the server belonged to a cluster, which the empty datastore then is not */
    public void rejectEmpty(ChosenDatastore datastore) {
        Path tls = serverFolder.resolve("tls");
        // Kvorum creates db/server before the CAs.
        boolean ranK3s = datastore.isShared()
                && Files.exists(tls.resolve("server-ca.crt"))
                && !Files.exists(serverFolder.resolve("db/server"));
        if (Files.exists(file()) || ranK3s) {
            throw new OperatorError(
                    ("%s holds no cluster, but this server belongs to one. Check the host, database and schema in"
                                    + " --datastore-endpoint, or restore the database; to start a new, empty cluster instead, delete %s")
                            .formatted(datastore.name(), ranK3s ? tls : file()));
        }
    }

    /** @throws OperatorError when there is a note */
    void refuseNewCluster() {
        if (!Files.exists(file())) {
            return;
        }
        try {
            throw new OperatorError(("this server's cluster is in another datastore (%s): set --datastore-endpoint or "
                            + "K3S_DATASTORE_ENDPOINT; to start a new cluster instead, delete %s")
                    .formatted(Files.readString(file()).strip(), file()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file(), e);
        }
    }
}
