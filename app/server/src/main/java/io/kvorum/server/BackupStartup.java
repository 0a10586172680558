package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.backups.BackupServer;
import io.kvorum.backups.Backups;
import io.kvorum.backups.SnapshotCopies;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.EtcdMemberManager;
import io.kvorum.model.UrlHost;
import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.store.EmbeddedEtcd;
import io.kvorum.server.store.RemoteEtcd;
import io.kvorum.server.store.ServerStore;
import io.kvorum.site.SiteRecord;
import io.kvorum.snapshots.Snapshots;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.volumebackup.VolumeBackups;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates a server's backup components. */
record BackupStartup(ServerConfig config, ServerCertificates certificates, ServerStore store, InstantSource clock) {
    /** The backups, and all components, which include them. */
    record Components(Backups backups, List<ServerComponent> all) {}

    Components create(
            ApiServer api,
            ClusterMembership membership,
            ServerComponent snapshots,
            Supplier<String> password,
            PrometheusRegistry metrics) {
        ReloadableKeyManager identity = certificates.live(certificates.supervisor());
        ServerConfig.Listener listener = config.listener();
        // The advertised address reaches this server from behind NAT too, unless it is that of a load balancer.
        List<String> urls = Stream.of(
                        "https://" + UrlHost.of(config.node().address()) + ":" + listener.port(),
                        "https://" + UrlHost.of(listener.advertiseAddress()) + ":" + listener.advertisePort(),
                        listener.url())
                .distinct()
                .toList();
        var server = new BackupServer(
                config.node().name(),
                urls,
                KubeletStartup.bundledPrograms(),
                config.snapshots(),
                store.store(),
                snapshots instanceof Snapshots || store instanceof RemoteEtcd ? store::content : null,
                password,
                new ClusterApi(api, certificates.supervisor()),
                api::summaries,
                () -> Server.client("k3s-backup", api, identity),
                membership::otherFullServers,
                () -> membership.fullServers().stream()
                        .map(each -> EtcdMemberManager.nodeOf(each.name()))
                        .toList(),
                config.runsAgent()
                        ? KubeletStartup.diskThresholds(config.dataDir(), config.node())
                        : DiskThresholds.DEFAULT,
                ServerToken.hash(certificates.serverCaPem()),
                api.revokedNodes()::holder,
                () -> Trust.forServers(certificates.serverAuthorities(), identity),
                new SiteRecord(store.store())::isRestartingNodes,
                clock);
        var backups = new Backups(config.backups(), server, metrics);
        var origin = new TokenOrigin(config, store.store(), password);
        if (store instanceof EmbeddedEtcd && snapshots instanceof Snapshots local) {
            var copies = new SnapshotCopies(server);
            local.onSaved(copies::announce);
            return new Components(backups, List.of(origin, backups, copies));
        }
        return new Components(backups, List.of(origin, backups));
    }

    /** Lets a server's or agent's kubelet run backup jobs. */
    static VolumeBackups onNode(
            Kubelet kubelet,
            List<X509Certificate> authorities,
            ReloadableKeyManager identity,
            @Nullable Backups local) {
        return kubelet.serveBackups(host -> new VolumeBackups(
                host,
                KubeletStartup.bundledPrograms(),
                () -> Trust.forServers(authorities, identity),
                (job, volume) -> local == null ? Optional.empty() : local.repository(job, volume)));
    }
}
