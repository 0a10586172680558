package io.kvorum.server.site;

import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.membership.ServerJoin;
import io.kvorum.membership.formation.FormationFile;
import io.kvorum.membership.formation.SiteFormation;
import io.kvorum.membership.formation.SiteKey;
import io.kvorum.model.IpFamily;
import io.kvorum.model.OperatorError;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.site.SiteSettingsFile;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a new server's cluster, and inherits its site settings, before that server starts. Used by the starting thread. */
public record SiteEntry(NodeContext context, Consumer<String> onWait) {
    private static final Logger LOG = LoggerFactory.getLogger(SiteEntry.class);

    /** Returns the context with the settings to start with. It is the same for a server that has data. */
    public NodeContext complete(ServerConfig config) {
        repairFiles(config.serverDirectory());
        if (config.readHistory().hasServed()
                || config.roles().isWitness()
                || !config.datastore().endpoint().isEmpty()) {
            return context;
        }
        try {
            Settings settings =
                    config.site().expectedServers() > 0 && !config.cluster().joins()
                            ? form(config)
                            : context.settings();
            // Reads the settings again, because the formation changes the node's name.
            ServerConfig joining = ServerConfigReader.read(settings, context.host());
            if (joining.cluster().joins() && !joining.readHistory().data().holdsCluster()) {
                Map<String, List<String>> inherited = ServerJoin.request(
                                joining.joinSettings(),
                                SiteSettingsRoutes.INHERITED_PATH,
                                SiteSettingsRoutes.Values.class)
                        .map(SiteSettingsRoutes.Values::values)
                        .orElse(Map.of());
                if (!inherited.equals(
                        SiteSettingsFile.read(config.serverDirectory()).values())) {
                    new SiteSettingsFile(inherited, Map.of(), "").write(config.serverDirectory());
                    LOG.atInfo()
                            .addKeyValue("subject", inherited.keySet())
                            .log("inherited the site's settings; local values override them");
                }
                settings = settings.withSiteValues(inherited);
            } else if (!joining.cluster().joins()) {
                // The ranges must survive a run of the install script without the flags.
                SiteSettingsFile.inherit(
                        config.serverDirectory(), joining.site().options().addressRanges());
            }
            return context.with(settings);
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

    private Settings form(ServerConfig config) throws InterruptedException {
        var file = new FormationFile(config.serverDirectory());
        // A restore may provide the data while this host waits.
        BooleanSupplier hasData = () -> config.readHistory().data().holdsCluster();
        if (hasData.getAsBoolean() && !file.role().equals(Optional.of(FormationFile.Role.JOINER))) {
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
        Optional<ServerToken> verified = new SiteFormation(
                        new SiteFormation.Config(
                                file,
                                ServerToken.parse(token),
                                config.site().expectedServers(),
                                new InetSocketAddress(address, ControlPlaneSettings.PEER_PORT),
                                site,
                                hasData),
                        awaited -> report("waiting for " + awaited))
                .await();
        report(
                verified.isEmpty()
                        ? "starting the cluster at " + site
                        : "joining the cluster at %s; to replace a failed server, it waits until that has been unreachable for %d s"
                                .formatted(
                                        site,
                                        config.site().replacement().after().toSeconds()));
        return verified.map(found -> context.settings().joining(site, found.secureForm()))
                .orElse(context.settings());
    }

    private void report(String status) {
        LOG.atInfo().addKeyValue("status", status).log("this new server searches for its cluster");
        onWait.accept(status);
    }
}
