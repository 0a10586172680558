package io.kvorum.certificates;

import io.kvorum.certificates.CertificateRenewal.Listener;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.BootstrapFiles;
import io.kvorum.supervisor.JoinClient;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.Route.Access;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.ServingNames;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/**
 * Manages the certificates and the token of a running server: renews certificates, rotates the CAs and the token, and saves the
 * bootstrap data in the store.
 */
public final class Certificates implements ServerComponent, ServingNames {
    private final Settings settings;
    private final ServerCertificates certificates;
    private final Store store;
    private final TokenRotation token;
    private final CaRotation authorities;
    private final ServingCertificate serving;
    private final SharedServingSans names;
    private final ServerNameRecords records;
    private final BackgroundTask publication;
    private final CertificateRenewal renewal;
    private final ShutdownStack parts = new ShutdownStack();

    /**
     * @param dataDirectory the data directory, such as {@code /var/lib/rancher/k3s}
     * @param isStrictAboutNames true if no SANs are added to the API server certificate at run time
     */
    public record Settings(Path dataDirectory, boolean isStrictAboutNames) {
        Path serverDirectory() {
            return NodeFile.SERVER.in(dataDirectory);
        }
    }

    /** The dependencies. */
    public record Environment(
            ServerCertificates certificates,
            Store store,
            ServerNameRecords records,
            PrometheusRegistry metrics,
            InstantSource clock) {}

    /**
     * @param names the initial SANs of the API server certificate
     * @param listener is notified of renewed and expiring certificates
     */
    public Certificates(
            Settings settings,
            Environment environment,
            ServerCertificates.Names names,
            TokenRotation token,
            Listener listener) {
        InstantSource clock = environment.clock();
        this.settings = settings;
        this.certificates = environment.certificates();
        this.store = environment.store();
        this.token = token;
        this.authorities = new CaRotation(settings.serverDirectory(), store, token::password, clock);
        this.serving = new ServingCertificate(environment.certificates(), names, settings.isStrictAboutNames());
        this.names = parts.started("API server SANs", new SharedServingSans(store, serving));
        this.records = environment.records();
        this.publication = BackgroundTask.named("server-name-record")
                .untilSuccess()
                .expecting(StoreException.class)
                .uninterruptible()
                .build(() -> records.publish(names));
        this.renewal = new CertificateRenewal(
                environment.certificates(), settings.dataDirectory(), clock, environment.metrics(), listener);
    }

    @Override
    public String name() {
        return "certificates";
    }

    /** The keys of the API listener. */
    public ReloadableKeyManager servingKeys() {
        return serving.keys();
    }

    @Override
    public ApiServerNames reserved() {
        return new ApiServerNames(Stream.concat(serving.trustedNames().stream(), records.all().stream())
                .toList());
    }

    @Override
    public void learn(String host, JoinClient client) {
        names.learn(host, client);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.of(TokenRotation.PATH, List.of(), Access.SERVERS, token),
                Route.of(CaRotation.PATH, List.of("PUT"), Access.SERVERS, authorities));
    }

    @Override
    public void start() {
        publication.start();
        certificates.awaitServiceAccountKeys();
        var files = new BootstrapFiles(settings.serverDirectory());
        files.backUp();
        parts.started("bootstrap data", new BootstrapDataWriter(store, files, token::password));
        parts.started("CA rotation", authorities).start();
        parts.started("certificate renewal", renewal).start();
    }

    @Override
    public void close() {
        publication.cancel();
        parts.close();
    }
}
