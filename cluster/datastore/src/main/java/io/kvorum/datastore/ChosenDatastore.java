package io.kvorum.datastore;

import io.kvorum.externaletcd.OutsideEtcd;
import io.kvorum.externaletcd.OutsideEtcdConfig;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.sql.Datastore;
import io.kvorum.sql.DatastoreFlags;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A datastore that is not the embedded etcd.
 *
 * @param name for people, such as {@code PostgreSQL}
 * @param isShared whether several servers can use it
 * @param backup how it is saved
 * @param file that it is; null for a server elsewhere
 */
public record ChosenDatastore(
        String name,
        boolean isShared,
        String backup,
        @Nullable Path file,
        Opening opening) {
    private static final Logger LOG = LoggerFactory.getLogger(ChosenDatastore.class);

    /** Opens it, or throws a {@link io.kvorum.store.StoreException} while it does not answer. */
    public interface Opening {
        Store open(InstantSource clock);
    }

    /**
     * What a server is to keep its data in, by K3s's rules: an embedded etcd goes on whatever the flags say, also where it
     * was deleted to join the other servers again; {@code --cluster-init} and {@code --server} ask for one, and SQLite is
     * used where nothing else is said. A SQLite file is left for etcd when another server wants to join.
     *
     * @return empty for the embedded etcd
     * @throws io.kvorum.model.OperatorError when the data is in a datastore that no flag names any more
     */
    public static Optional<ChosenDatastore> of(DatastoreSettings config) {
        return otherThanEtcd(config).filter(datastore -> !datastore.isLeft(config));
    }

    private static Optional<ChosenDatastore> otherThanEtcd(DatastoreSettings config) {
        Path server = config.serverFolder();
        boolean isNamed = !config.flags().endpoint().isEmpty();
        if (hasEtcd(server)) {
            rejectSecondCluster(server);
            if (isNamed) {
                LOG.atWarn()
                        .addKeyValue("folder", StoreOrigin.storeFolder(server))
                        .log("ignoring --datastore-endpoint because this server already uses embedded etcd");
            }
            return Optional.empty();
        }
        if (joins(config)) {
            return Optional.empty();
        }
        if (!isNamed) {
            new DatastoreNote(server).refuseNewCluster();
        }
        if (config.isInit()) {
            return Optional.empty();
        }
        return Optional.of(isNamed ? named(config) : of(Datastore.defaultIn(server), config));
    }

    /**
     * Whether the server is to become one of another cluster's. One that began a cluster of its own in SQLite goes on with that, as it
     * does with an embedded etcd: else an address that leads to itself, such as a load balancer's, would keep it from starting.
     */
    private static boolean joins(DatastoreSettings config) {
        if (!config.joins()) {
            return false;
        }
        Optional<Path> own = presentFile(config)
                .filter(_ -> Files.exists(config.serverFolder().resolve("db/server/cluster-id")));
        own.ifPresent(file -> LOG.atWarn()
                .addKeyValue("file", file)
                .log("ignoring --server because this server has its own cluster in SQLite; to join another cluster, "
                        + "delete the file"));
        return own.isEmpty();
    }

    /** The first release ignores SQLite, and creates an empty etcd when it is started on the data of a later one. */
    private static void rejectSecondCluster(Path server) {
        Path file = Datastore.defaultIn(server).file();
        if (Files.exists(file)
                && Files.exists(server.resolve("db/server/cluster-id"))
                && !DatastoreMove.isFileDue(server)) {
            throw new OperatorError(
                    ("this server has two clusters, one in %s and one in %s, as after running an older release."
                                    + " Move the one that you do not want out of that directory")
                            .formatted(file, StoreOrigin.storeFolder(server)));
        }
    }

    /** True if the cluster's data is on this host, in embedded etcd or SQLite. */
    public static boolean hasLocalData(DatastoreSettings config) {
        return StoreOrigin.hasLog(config.serverFolder()) || (presentFile(config).isPresent() && !joins(config));
    }

    private static boolean hasEtcd(Path server) {
        return StoreOrigin.hasLog(server) || StoreOrigin.hasKnownServers(server);
    }

    /** Whether the data is to go from this file into an embedded etcd, so that other servers can join. */
    private boolean isLeft(DatastoreSettings config) {
        return file != null && Files.exists(file) && new ChangeOver(config.serverFolder()).isOrdered();
    }

    /** Where K3s has it. */
    private static Optional<ChosenDatastore> fileOf(DatastoreSettings config) {
        Datastore.Sqlite present = Datastore.defaultIn(config.serverFolder());
        return Files.exists(present.file()) ? Optional.of(of(present, config)) : Optional.empty();
    }

    /** The SQLite file that holds the cluster; empty where an embedded etcd or a server elsewhere does. */
    static Optional<Path> presentFile(DatastoreSettings config) {
        return hasEtcd(config.serverFolder())
                ? Optional.empty()
                : (config.flags().endpoint().isEmpty() ? fileOf(config) : Optional.of(named(config)))
                        .map(ChosenDatastore::file)
                        .filter(Files::exists);
    }

    /** What is to be moved into the embedded etcd that begins here; empty for nothing. */
    public static Optional<ChosenDatastore> toMove(DatastoreSettings config) {
        if (hasEtcd(config.serverFolder()) || joins(config)) {
            return Optional.empty();
        }
        if (!config.isInit()) {
            return otherThanEtcd(config).filter(datastore -> datastore.isLeft(config));
        }
        return config.flags().endpoint().isEmpty()
                ? fileOf(config)
                : Optional.of(named(config)).filter(source -> source.file() == null || Files.exists(source.file()));
    }

    private static ChosenDatastore named(DatastoreSettings config) {
        return Datastore.parse(config.flags(), config.serverFolder())
                .map(datastore -> of(datastore, config))
                .orElseGet(() -> {
                    OutsideEtcdConfig etcd =
                            outsideEtcdConfig(config.flags(), config.serverFolder(), config.nodeName());
                    return new ChosenDatastore(
                            "external etcd",
                            true,
                            "back it up with etcdctl snapshot save, and keep server/token with the backup",
                            null,
                            clock -> OutsideEtcd.open(etcd, clock));
                });
    }

    private static OutsideEtcdConfig outsideEtcdConfig(DatastoreFlags flags, Path serverFolder, String node) {
        return OutsideEtcdConfig.of(
                flags.endpoint(),
                new OutsideEtcdConfig.TlsFiles(
                        path(flags.caFile(), serverFolder),
                        path(flags.certFile(), serverFolder),
                        path(flags.keyFile(), serverFolder)),
                node);
    }

    /** A database server has a limit of its own, if any. */
    private static SqlSettings fileSettings(DatastoreSettings config) {
        return SqlSettings.DEFAULT.withQuotaBytes(config.quotaBytes().get().orElse(SqlSettings.NO_QUOTA));
    }

    private static @Nullable Path path(String text, Path serverFolder) {
        return text.isEmpty() ? null : serverFolder.resolve(text);
    }

    private static ChosenDatastore of(Datastore datastore, DatastoreSettings config) {
        Opening opening = clock -> SqlStore.open(datastore, SqlSettings.DEFAULT, clock);
        return switch (datastore) {
            case Datastore.Sqlite sqlite ->
                new ChosenDatastore(
                        "SQLite",
                        false,
                        "back up %1$s online with: sqlite3 %1$s \".backup FILE\", and keep server/token with the backup"
                                .formatted(sqlite.file()),
                        sqlite.file(),
                        clock -> SqlStore.open(sqlite, fileSettings(config), clock));
            case Datastore.PostgreSql _ ->
                new ChosenDatastore(
                        "PostgreSQL",
                        true,
                        "back up the database with pg_dump, and keep server/token with the backup",
                        null,
                        opening);
            case Datastore.MySql _ ->
                new ChosenDatastore(
                        "MySQL",
                        true,
                        "back up the database with mysqldump --single-transaction, and keep server/token with the backup",
                        null,
                        opening);
        };
    }
}
