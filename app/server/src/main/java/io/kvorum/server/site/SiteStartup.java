package io.kvorum.server.site;

import io.kvorum.http.client.ServerClient;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.membership.formation.TokenProof;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.site.SettingsCipher;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.UpgradePlanner;
import io.kvorum.site.UpgradeSettings;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.ReleaseChange;
import io.kvorum.site.node.SettingsChange;
import io.kvorum.site.release.ReleaseSource;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.PlannedChange;
import io.kvorum.status.StatusService;
import io.kvorum.status.StatusSource;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.NullNode;

/** Creates a server's components for site settings and upgrades. Used by the starting thread. */
public final class SiteStartup {
    private final ServerConfig config;
    private final NodeRollouts rollouts;
    private final Store store;
    private final ServerCertificates certificates;
    private final Supplier<String> password;
    private final SiteRecord record;
    private final SiteRules rules;
    private final ReleaseSource source;

    /** @param password the server token's current password */
    public SiteStartup(
            ServerConfig config,
            NodeRollouts rollouts,
            Store store,
            ServerCertificates certificates,
            Supplier<String> password) {
        this.config = config;
        this.rollouts = rollouts;
        this.store = store;
        this.certificates = certificates;
        this.password = password;
        this.record = new SiteRecord(store);
        this.rules = new SiteRules(rollouts.context(), config);
        UpgradeSettings upgrades = config.site().upgrades();
        this.source = new ReleaseSource(
                () -> upgrades.url().isEmpty()
                        ? rollouts.context()
                                .installation()
                                .map(Installation::releases)
                                .orElse("")
                        : upgrades.url(),
                upgrades.proxies());
    }

    public StatusSource statusSource() {
        return new StatusSource("upgrades", record::report, Map.of(PlannedChange.FIELD, NullNode.getInstance()));
    }

    /** Returns the component that serves the commands and the other nodes. */
    public ServerComponent serve(ClusterApi api, StatusService service, InstantSource clock) {
        Supplier<ClusterStatus> status = service::status;
        List<Route> routes = new ArrayList<>(
                new SiteSettingsRoutes(config, rules, record, new SettingsCipher(store, password), status).routes());
        routes.add(rollouts.files().route());
        routes.add(new TokenProof(password, certificates::serverCaPem).route());
        String url = "https://%s:%d"
                .formatted(
                        UrlHost.of(config.node().address()), config.listener().port());
        return new SiteRollouts(
                config.site().upgrades(),
                new UpgradePlanner(record, status, source, config.node().name(), url),
                new SiteRollouts.Server(
                        store, api, ServerToken.hash(certificates.serverCaPem()), service.workloads(), clock),
                routes);
    }

    /** Call it when the server has started, because it may restart the server. */
    public void follow(@Nullable Kubelet kubelet) {
        NodeContext context = rollouts.context();
        ReloadableKeyManager identity = certificates.live(certificates.supervisor());
        rollouts.startOnServer(
                store,
                new ReleaseChange.Sources(
                        source,
                        url -> new ServerClient(url, Trust.forServers(certificates.serverAuthorities(), identity))),
                new SettingsChange(
                        context.trial(),
                        new SettingsChange.Server(
                                config.serverDirectory(),
                                new SettingsCipher(store, password),
                                rules,
                                context.restart())),
                kubelet);
    }
}
