package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Prevents a migration from a shared datastore to embedded etcd from splitting the cluster. The migration requires exclusive use of the
 * datastore, and leaves a key there that stops other servers from using the datastore. Used by the starting thread.
 */
public final class MigrationGuard {
    private static final Key KEY = Key.of("/kvorum/migrated");

    private final Store store;
    private final DatastoreSettings config;

    public MigrationGuard(Store store, DatastoreSettings config) {
        this.store = store;
        this.config = config;
    }

    /**
     * Waits until this server is the leader. While other servers are running, one of them is the leader.
     *
     * @throws OperatorError if this server does not become the leader in time, or if another server has migrated the datastore
     */
    public Fence awaitSoleUse(Duration timeout) {
        rejectForeignMark();
        var elected = new CompletableFuture<Fence>();
        store.onLeadership(fence -> {
            if (fence != null) {
                elected.complete(fence);
            }
        });
        try {
            Fence fence = elected.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            rejectForeignMark(); // the previous leader may have been migrating
            return fence;
        } catch (TimeoutException | ExecutionException e) {
            throw new OperatorError(
                    "cannot migrate to embedded etcd: another server is using the datastore. Stop all other servers, or remove"
                            + " --cluster-init to stay on --datastore-endpoint",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while checking for other servers", e);
        }
    }

    private void rejectForeignMark() {
        Optional<String> mark = read();
        if (mark.isPresent() && !mark.equals(ownMark())) {
            throw migrated(mark.get());
        }
    }

    /**
     * Writes the migration marker to a local file and then to the datastore. The file comes first, because it lets this server repeat an
     * interrupted migration.
     *
     * @return the revision of the marker, after which no other server can write
     */
    public Revision write(Fence fence) {
        String mark = ownMark().orElseGet(() -> config.nodeName() + " " + UUID.randomUUID());
        AtomicFile.write(file(), mark, "rw-------");
        var put = new Operation.Put(KEY, Bytes.utf8(mark));
        return store.txn(new Operation.Txn(List.of(), List.of(put), List.of()), fence)
                .revision();
    }

    /**
     * Checks for the marker now, and makes the store check in every later write. A server that was cut off from the datastore during a
     * migration then stops when it reconnects.
     *
     * @throws OperatorError if the cluster was migrated from this datastore
     */
    public void rejectIfMigrated() {
        Optional<String> mark = read();
        if (mark.isPresent()) {
            throw migrated(mark.get());
        }
        store.stopIfPresent(
                KEY,
                "another server has migrated this datastore's cluster to embedded etcd. Join that server with --server");
    }

    private static OperatorError migrated(String mark) {
        return new OperatorError(
                ("server %s has migrated this datastore's cluster to embedded etcd. Join that server with --server. To use"
                                + " the old data instead, stop all servers and delete the key %s from the datastore (in SQL: the rows of table kine with that name)")
                        .formatted(mark.split(" ", 2)[0], KEY.bytes().utf8()));
    }

    private Optional<String> read() {
        return store
                .range(new Operation.Range(KeyRange.single(KEY)), Consistency.LINEARIZABLE)
                .answer()
                .items()
                .stream()
                .findFirst()
                .map(item -> item.value().utf8());
    }

    private Optional<String> ownMark() {
        try {
            return Files.exists(file()) ? Optional.of(Files.readString(file())) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read " + file(), e);
        }
    }

    private Path file() {
        return config.serverDirectory().resolve("db/server/migration");
    }
}
