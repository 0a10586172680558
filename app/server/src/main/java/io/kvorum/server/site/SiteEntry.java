package io.kvorum.server.site;

import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.membership.ServerJoin;
import io.kvorum.membership.SpareWait;
import io.kvorum.membership.formation.FormationFile;
import io.kvorum.membership.formation.SiteFormation;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.membership.succession.Departure;
import io.kvorum.model.IpFamily;
import io.kvorum.model.OperatorError;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.server.node.NodeTeardown;
import io.kvorum.server.store.Rejoin;
import io.kvorum.site.SiteSettingsFile;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a new server's cluster or restores it, inherits its site settings, and waits as a spare while the site needs no server. All of
 * that happens before the server starts. Used by the starting thread.
 */
public final class SiteEntry {
    private static final Logger LOG = LoggerFactory.getLogger(SiteEntry.class);

    private final NodeContext context;
    private final Supplier<Settings> reload;
    private final Consumer<String> onWait;

    private String reported = "";

    /** @param reload reads the configuration files again */
    public SiteEntry(NodeContext context, Supplier<Settings> reload, Consumer<String> onWait) {
        this.context = context;
        this.reload = reload;
        this.onWait = onWait;
    }

    /** Returns the context with the settings to start with. It is the same for a server that has served. */
    public NodeContext complete(ServerConfig config) {
        repairFiles(config.serverDirectory());
        if (!config.datastore().endpoint().isEmpty()) {
            return context;
        }
        try {
            if (!config.readHistory().hasServed()) {
                return context.with(enter(config));
            }
            if (hasLeft(config) && waitsForSeat(config)) {
                awaitReturn(config);
            }
            return context;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while searching for the cluster", e);
        }
    }

    /** A full disk must not stop the server, which can read the intact copies. */
    static void repairFiles(Path serverDirectory) {
        try {
            SiteSettingsFile.repair(serverDirectory);
            new FormationFile(serverDirectory).repair();
        } catch (UncheckedIOException failure) {
            LOG.atWarn().setCause(failure).log("failed to repair a damaged file");
        }
    }

    /** Returns false once a join has begun, because the quorum may then need this server. */
    private static boolean hasLeft(ServerConfig config) {
        return Departure.read(config.serverDirectory())
                .filter(departure -> departure.isOfMemberIn(config.serverDirectory())
                        || !config.readHistory().data().hasRaftLog())
                .isPresent();
    }

    private static boolean hasDeparted(ServerConfig config, Departure.Cause cause) {
        return Departure.read(config.serverDirectory())
                .filter(departure -> departure.cause() == cause)
                .isPresent();
    }

    private static boolean waitsForSeat(ServerConfig config) {
        return (config.site().expectedServers() > 0 || hasDeparted(config, Departure.Cause.NOT_NEEDED))
                && !config.roles().usesRemoteEtcd()
                && !config.storeGuard(InstantSource.system()).isNewClusterAllowed();
    }

    /** The pods of a superseded server keep running if it rejoins at once. */
    private void awaitReturn(ServerConfig config) throws InterruptedException {
        Runnable teardown = () -> {
            if (config.runsAgent()) {
                NodeTeardown.run(config.dataDir());
            }
        };
        var wait = new SpareWait(config.site().replacement(), pastOf(config), teardown, this::report);
        while (!wait.await(Rejoin.settings(config), config.node().name())) {
            LOG.atDebug().log("no server responds to this spare");
        }
        reportJoin(config);
    }

    private static SpareWait.Past pastOf(ServerConfig config) {
        // An administrator who has deleted the member wants the server to rejoin.
        if (!config.readHistory().data().isEtcdMember()) {
            return SpareWait.Past.NONE;
        }
        if (!hasDeparted(config, Departure.Cause.SUPERSEDED)) {
            return SpareWait.Past.REMOVED;
        }
        // A server without a kubelet has no Node by which the successor could know it.
        return config.runsAgent() ? SpareWait.Past.SUPERSEDED : SpareWait.Past.NONE;
    }

    private Settings enter(ServerConfig config) throws InterruptedException {
        var wait = new SpareWait(
                config.site().replacement(),
                hasLeft(config) ? SpareWait.Past.REMOVED : SpareWait.Past.NONE,
                () -> {},
                this::report);
        while (true) {
            Settings settings =
                    config.site().expectedServers() > 0 && !config.cluster().joins()
                            ? form(config)
                            : context.settings();
            // Reads the settings again, because the formation changes the node's name.
            ServerConfig joining = ServerConfigReader.read(settings, context.host());
            if (!joining.cluster().joins()) {
                // The ranges must survive a run of the install script without the flags.
                SiteSettingsFile.inherit(
                        config.serverDirectory(), joining.site().options().addressRanges());
                return settings;
            }
            if (joining.readHistory().data().holdsCluster() && !hasLeft(joining)) {
                return settings;
            }
            // A spare inherits when it joins, because the values may change while it waits.
            if (waitsForSeat(joining)) {
                if (!wait.await(joining.joinSettings(), joining.node().name())) {
                    continue;
                }
                reportJoin(joining);
            }
            return joining.roles().isWitness() ? settings : inherit(joining, settings);
        }
    }

    private static Settings inherit(ServerConfig joining, Settings settings) throws InterruptedException {
        Map<String, List<String>> inherited = ServerJoin.request(
                        joining.joinSettings(), SiteSettingsRoutes.INHERITED_PATH, SiteSettingsRoutes.Values.class)
                .map(SiteSettingsRoutes.Values::values)
                .orElse(Map.of());
        if (!inherited.equals(SiteSettingsFile.read(joining.serverDirectory()).values())) {
            new SiteSettingsFile(inherited, Map.of(), "").write(joining.serverDirectory());
            LOG.atInfo()
                    .addKeyValue("subject", inherited.keySet())
                    .log("inherited the site's settings; local values override them");
        }
        return settings.withSiteValues(inherited);
    }

    private Settings form(ServerConfig config) throws InterruptedException {
        var file = new FormationFile(config.serverDirectory());
        // A restore may provide the data while this host waits.
        BooleanSupplier hasData = () -> config.readHistory().data().holdsCluster();
        boolean knowsCluster = file.role().equals(Optional.of(FormationFile.Role.JOINER));
        if (hasData.getAsBoolean() && !knowsCluster) {
            return context.settings();
        }
        String token = config.tokens().token();
        if (token == null || !SiteKey.isStrong(ServerToken.parse(token).password())) {
            throw new OperatorError(
                    "--bootstrap-expect needs a token of at least 32 random characters on a host without a datastore");
        }
        String address = config.node().address();
        String virtualIp = IpFamily.of(address)
                .first(config.listener().virtualAddresses())
                .orElse(config.listener().virtualAddresses().getFirst());
        URI site = URI.create("https://%s:%d"
                .formatted(UrlHost.of(virtualIp), config.listener().port()));
        try (var backups = new BackupSearch(config, token, knowsCluster)) {
            Optional<ServerToken> verified = new SiteFormation(
                            new SiteFormation.Config(
                                    file,
                                    ServerToken.parse(token),
                                    config.site().expectedServers(),
                                    new InetSocketAddress(address, ControlPlaneSettings.PEER_PORT),
                                    site,
                                    hasData,
                                    config.roles().isWitness(),
                                    backups::finding),
                            awaited -> report("waiting for " + awaited))
                    .await();
            if (verified.isPresent()) {
                return context.settings().joining(site, verified.get().secureForm());
            }
            boolean isRestored = (knowsCluster || !hasData.getAsBoolean()) && backups.restore(context, this::report);
            report("starting the cluster at " + site);
            return isRestored ? context.with(reload.get()).currentSettings() : context.settings();
        }
    }

    private void reportJoin(ServerConfig config) {
        report(
                "joining the cluster; only if it replaces a failed server, it waits until that has been unreachable for %d s"
                        .formatted(config.site().replacement().after().toSeconds()));
    }

    private void report(String status) {
        if (!status.equals(reported)) {
            reported = status;
            LOG.atInfo().addKeyValue("status", status).log("this server is not in a cluster yet");
            onWait.accept(status);
        }
    }
}
