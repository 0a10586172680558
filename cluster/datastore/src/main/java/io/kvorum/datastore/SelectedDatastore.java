package io.kvorum.datastore;

import io.kvorum.datastore.migration.SecondCluster;
import io.kvorum.externaletcd.ExternalEtcd;
import io.kvorum.externaletcd.ExternalEtcdConfig;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.DatastoreFlags;
import io.kvorum.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A datastore other than embedded etcd, and the rules that select it.
 *
 * @param name for messages, such as {@code PostgreSQL}
 * @param isShared true if several servers can use it
 * @param backup instructions for backing it up
 * @param file the SQLite file; null for a database server or an external etcd
 */
public record SelectedDatastore(
        String name,
        boolean isShared,
        String backup,
        @Nullable Path file,
        Opening opening) {
    private static final Logger LOG = LoggerFactory.getLogger(SelectedDatastore.class);

    /** Opens the datastore. Throws {@link io.kvorum.store.StoreException} while it is unavailable. */
    public interface Opening {
        Store open(InstantSource clock);
    }

    /**
     * Selects the datastore by K3s's rules. An existing embedded etcd overrides the flags, even if its data was deleted to rejoin the
     * other servers. {@code --cluster-init} and {@code --server} select embedded etcd, and SQLite is the default. SQLite is migrated to
     * etcd when another server wants to join.
     *
     * @return empty for embedded etcd
     * @throws io.kvorum.model.OperatorError if the data is in a datastore that the flags no longer name
     */
    public static Optional<SelectedDatastore> of(DatastoreSettings config) {
        return otherThanEtcd(config).filter(datastore -> !datastore.isLeft(config));
    }

    private static Optional<SelectedDatastore> otherThanEtcd(DatastoreSettings config) {
        Path server = config.serverDirectory();
        boolean isNamed = !config.flags().endpoint().isEmpty();
        if (hasEtcd(server)) {
            if (!DatastoreMigration.isFileDue(server)) {
                SecondCluster.reject(server);
            }
            if (isNamed) {
                LOG.atWarn()
                        .addKeyValue("folder", StoreOrigin.storeDirectory(server))
                        .log("ignoring --datastore-endpoint because this server already uses embedded etcd");
            }
            return Optional.empty();
        }
        if (joins(config)) {
            return Optional.empty();
        }
        if (!isNamed) {
            new DatastoreMarkerFile(server).rejectNewCluster();
        }
        if (config.isInit()) {
            return Optional.empty();
        }
        return Optional.of(isNamed ? named(config) : of(Datastore.defaultIn(server), config));
    }

    /**
     * Returns true if the server must join another cluster. A server that created its own cluster in SQLite keeps that cluster, as with
     * embedded etcd. Otherwise a {@code --server} address that leads back to this server, such as a load balancer's, would block
     * startup.
     */
    private static boolean joins(DatastoreSettings config) {
        if (!config.joins()) {
            return false;
        }
        Optional<Path> own = presentFile(config)
                .filter(_ -> Files.exists(NodeFile.SERVER_CLUSTER_ID.inServer(config.serverDirectory())));
        own.ifPresent(file -> LOG.atWarn()
                .addKeyValue("file", file)
                .log("ignoring --server because this server has its own cluster in SQLite; to join another cluster, "
                        + "delete the file"));
        return own.isEmpty();
    }

    private static boolean hasEtcd(Path server) {
        return StoreOrigin.hasLog(server) || StoreOrigin.hasKnownServers(server);
    }

    /** Returns true if a migration from this file to embedded etcd was requested. */
    private boolean isLeft(DatastoreSettings config) {
        return file != null && Files.exists(file) && new MigrationRequest(config.serverDirectory()).isOrdered();
    }

    /** Returns the SQLite file at K3s's default path, if it exists. */
    private static Optional<SelectedDatastore> fileOf(DatastoreSettings config) {
        Datastore.Sqlite present = Datastore.defaultIn(config.serverDirectory());
        return Files.exists(present.file()) ? Optional.of(of(present, config)) : Optional.empty();
    }

    /** Returns the SQLite file that holds the cluster; empty if another kind of datastore does. */
    static Optional<Path> presentFile(DatastoreSettings config) {
        return present(config).map(SelectedDatastore::file);
    }

    /** Returns the datastore of {@link #presentFile}. */
    static Optional<SelectedDatastore> present(DatastoreSettings config) {
        return hasEtcd(config.serverDirectory())
                ? Optional.empty()
                : (config.flags().endpoint().isEmpty() ? fileOf(config) : Optional.of(named(config)))
                        .filter(datastore -> datastore.file() != null && Files.exists(datastore.file()));
    }

    /** Returns the SQLite file that the server would open, create or migrate; empty if it would use none. */
    public static Optional<Path> expectedFile(DatastoreSettings config) {
        Path server = config.serverDirectory();
        if (hasEtcd(server) || joins(config)) {
            return Optional.empty();
        }
        if (!config.flags().endpoint().isEmpty()) {
            return Optional.ofNullable(named(config).file());
        }
        return new DatastoreMarkerFile(server).exists()
                ? Optional.empty()
                : Optional.of(Datastore.defaultIn(server).file());
    }

    /** Returns the datastore to migrate to a new embedded etcd, if any. */
    public static Optional<SelectedDatastore> toMove(DatastoreSettings config) {
        if (hasEtcd(config.serverDirectory()) || joins(config)) {
            return Optional.empty();
        }
        if (!config.isInit()) {
            return otherThanEtcd(config).filter(datastore -> datastore.isLeft(config));
        }
        // A shared datastore keeps its data after a migration, which must not replace an etcd that was lost since.
        boolean hasMigrated = Files.exists(KnownServersFile.in(config.serverDirectory()));
        return config.flags().endpoint().isEmpty()
                ? fileOf(config)
                : Optional.of(named(config))
                        .filter(source -> source.file() == null ? !hasMigrated : Files.exists(source.file()));
    }

    private static SelectedDatastore named(DatastoreSettings config) {
        return Datastore.parse(config.flags(), config.serverDirectory())
                .map(datastore -> of(datastore, config))
                .orElseGet(() -> {
                    ExternalEtcdConfig etcd =
                            outsideEtcdConfig(config.flags(), config.serverDirectory(), config.nodeName());
                    return new SelectedDatastore(
                            "external etcd",
                            true,
                            "back it up with etcdctl snapshot save, and keep server/token with the backup",
                            null,
                            clock -> ExternalEtcd.open(etcd, clock));
                });
    }

    private static ExternalEtcdConfig outsideEtcdConfig(DatastoreFlags flags, Path serverDirectory, String node) {
        return ExternalEtcdConfig.of(
                flags.endpoint(),
                new ExternalEtcdConfig.TlsFiles(
                        path(flags.caFile(), serverDirectory),
                        path(flags.certFile(), serverDirectory),
                        path(flags.keyFile(), serverDirectory)),
                node);
    }

    /** Returns the settings for a SQLite file. The quota applies only to SQLite; a database server has its own limits. */
    private static SqlSettings fileSettings(DatastoreSettings config) {
        return SqlSettings.DEFAULT.withQuotaBytes(config.quotaBytes().get().orElse(SqlSettings.NO_QUOTA));
    }

    private static @Nullable Path path(String text, Path serverDirectory) {
        return text.isEmpty() ? null : serverDirectory.resolve(text);
    }

    private static SelectedDatastore of(Datastore datastore, DatastoreSettings config) {
        Opening opening = clock -> SqlStore.open(datastore, SqlSettings.DEFAULT, clock);
        return switch (datastore) {
            case Datastore.Sqlite sqlite ->
                new SelectedDatastore(
                        "SQLite",
                        false,
                        "back up %1$s online with: sqlite3 %1$s \".backup FILE\", and keep server/token with the backup"
                                .formatted(sqlite.file()),
                        sqlite.file(),
                        clock -> SqlStore.open(sqlite, fileSettings(config), clock));
            case Datastore.PostgreSql _ ->
                new SelectedDatastore(
                        "PostgreSQL",
                        true,
                        "back up the database with pg_dump, and keep server/token with the backup",
                        null,
                        opening);
            case Datastore.MySql _ ->
                new SelectedDatastore(
                        "MySQL",
                        true,
                        "back up the database with mysqldump --single-transaction, and keep server/token with the backup",
                        null,
                        opening);
        };
    }
}
