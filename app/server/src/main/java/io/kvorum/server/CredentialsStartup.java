package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.certificates.Certificates;
import io.kvorum.certificates.ServerNameRecords;
import io.kvorum.certificates.TokenRotation;
import io.kvorum.certificates.revocation.NodeRevocations;
import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.store.ServerFiles;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.volumes.VolumeService;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;

/** Creates the components that manage a server's token, encryption keys, certificates and revocations. Used by the starting thread. */
final class CredentialsStartup {
    private final ServerConfig config;
    private final Store store;
    private final ServerFiles files;
    private final ClusterMembership membership;
    private final InstantSource clock;
    private final TokenRotation token;

    CredentialsStartup(
            ServerConfig config, Store store, ServerFiles files, ClusterMembership membership, InstantSource clock) {
        this.config = config;
        this.store = store;
        this.files = files;
        this.membership = membership;
        this.clock = clock;
        this.token = new TokenRotation(config.serverDirectory(), store, membership::otherServers, files.token());
    }

    TokenRotation token() {
        return token;
    }

    SecretsEncryption secretsEncryption() {
        return SecretsEncryption.start(
                files.secretsKeys(),
                store,
                token::password,
                membership::fullServers,
                files.member().id().toString(),
                config.node().name(),
                clock);
    }

    Certificates certificateManager(ClusterApi cluster, EventRecorder events, PrometheusRegistry metrics) {
        var names = new ServerNameRecords(
                store,
                cluster,
                files.member().id().toString(),
                () -> membership.servers().stream()
                        .map(server -> server.id().toString())
                        .toList());
        return new Certificates(
                config.certificates(),
                new Certificates.Environment(files.certificates(), store, names, metrics, clock),
                files.names(),
                token,
                new NodeWarnings(events, config.node().name())
                        .certificateListener(() -> writeKubeconfig(config, files.certificates()), clock));
    }

    NodeRevocations revocations(ClusterApi cluster, ApiServer api, VolumeService volumes) {
        ServerCertificates certificates = files.certificates();
        ReloadableKeyManager identity = certificates.live(certificates.supervisor());
        return new NodeRevocations(
                store,
                new RevocationRecord(config.serverDirectory()),
                membership,
                cluster,
                api.revokedNodes(),
                api::secretsReadableBy,
                volumes,
                () -> Trust.forServers(certificates.serverAuthorities(), identity));
    }

    static void writeKubeconfig(ServerConfig config, ServerCertificates certificates) {
        AdminKubeconfigFile.write(
                config.kubeconfig(),
                certificates.serverCaPem(),
                certificates.admin(),
                config.listener().url());
    }
}
