package io.kvorum.server.store;

import io.kvorum.certificates.StagedCaRotation;
import io.kvorum.datastore.RestoreDirectories;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.datastore.StorageVersion;
import io.kvorum.datastore.StoreGuard;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.snapshots.UpgradeSnapshot;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** A server's data directory, checked and repaired for one start, with its history and datastore. Used under the directory's lock. */
public final class ServerDirectory {
    private final ServerConfig config;
    private final InstantSource clock;
    private final StorageVersion version;
    private final RestoreDirectories restores;
    private final StoreGuard guard;
    private final NodeHistory history;
    private final boolean isUpgrade;
    private final @Nullable SelectedDatastore datastore;

    /**
     * @param holdsPort true if this process already listens on the API port
     * @throws OperatorError if the server must not start
     */
    public ServerDirectory(ServerConfig config, boolean holdsPort, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.version = new StorageVersion(config.serverDirectory());
        this.restores = new RestoreDirectories(config.serverDirectory(), config.agentDirectory());
        this.guard = config.storeGuard(clock);

        // First, because this release must not change a directory of a newer format.
        version.rejectNewer();
        // An interrupted restore may have left no datastore in place, which would pass for lost data.
        restores.finish(clock.instant());
        // After the restore, which brings its own CAs, and before any certificate is read.
        StagedCaRotation.takeOver(config.serverDirectory(), config.agentDirectory(), clock.instant());
        // Before the check for lost data, whose remedies would discard K3s's files.
        guard.rejectK3sEtcd();
        NodeHistory found = config.readHistory();
        guard.checkSqlite(found);
        // With the permission for a new cluster, the check may have set the previous one aside.
        this.history = guard.isNewClusterAllowed() ? config.readHistory() : found;
        this.isUpgrade = !version.isOfThisRelease() && history.data().holdsCluster();

        // Last, because these checks use the network, and a problem of the disk is the more specific error.
        if (!holdsPort) {
            ServerPorts.rejectTaken(config.listener());
        }
        if (createsCluster()) {
            LiveSiteCheck.rejectSecondCluster(
                    config.listener().virtualAddresses(), config.listener().port());
        }
        this.datastore = config.roles().usesRemoteEtcd()
                ? null
                : SelectedDatastore.of(config.datastoreSettings()).orElse(null);
    }

    private boolean createsCluster() {
        return !history.hasServed()
                && !history.data().holdsCluster()
                && !config.cluster().joins()
                && config.datastore().endpoint().isEmpty();
    }

    public NodeHistory history() {
        return history;
    }

    public StoreGuard guard() {
        return guard;
    }

    /** Returns null for embedded etcd, on this server or on others. */
    public @Nullable SelectedDatastore datastore() {
        return datastore;
    }

    public boolean hasRemoteDatastore() {
        return config.roles().usesRemoteEtcd() || (datastore != null && datastore.isShared());
    }

    /** Returns true if the datastore cannot open before the host has its address. */
    public boolean needsNetwork() {
        return hasRemoteDatastore() || !history.data().holdsCluster();
    }

    /** Records that the datastore is open. After an upgrade, the version changes only once a snapshot exists. */
    public void recordOpened(ServerFiles files, ServerStore store) throws InterruptedException {
        guard.recordServed(datastore);
        restores.allowReset();
        if (!isUpgrade
                || UpgradeSnapshot.save(
                        config.snapshots(),
                        config.node().name(),
                        files.token().password(),
                        store::content,
                        clock.instant())) {
            version.write();
        }
    }
}
