package io.kvorum.client;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsClientTest {
    private final MemoryApi api = new MemoryApi(InstantSource.system());
    private final List<String> callers = new CopyOnWriteArrayList<>();
    private final Set<Object> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> timedOut = new CompletableFuture<>();
    private CertificateAuthority authority;
    private X509TrustManager trust;
    private HttpsServer server;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        authority = CertificateAuthority.openOrCreate(directory, "ca", "test-ca", InstantSource.system());
        trust = Trust.in(authority.chain());
        var keys = new ReloadableKeyManager(authority.issue(LeafProfile.server("server", List.of("127.0.0.1"))));
        Endpoint endpoint = exchange -> {
            exchange.connection().ifPresent(connections::add);
            callers.add(
                    exchange.peerCertificates().isEmpty()
                            ? exchange.requestHeaders().first("Authorization").orElse("nobody")
                            : exchange.peerCertificates()
                                    .getFirst()
                                    .getSubjectX500Principal()
                                    .getName());
            if (exchange.path().endsWith("/unanswered")) {
                timedOut.join();
            }
            api.handle(exchange);
        };
        server = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new Tls(keys, trust, Tls.ClientCertificates.WANTED),
                endpoint);
        server.start();
    }

    @AfterEach
    void stop() {
        timedOut.complete(null);
        api.shutDown();
        server.stop(Duration.ZERO);
    }

    @Test
    void clientCertificateAuthenticatesRequestsAndWatches() throws Exception {
        var identity = new ReloadableKeyManager(authority.issue(LeafProfile.client("system:node:a", "system:nodes")));
        try (KubernetesClient client = Clients.overTls("test", uri(), TlsMaterial.certificate(trust, identity));
                Informers informers = new Informers(client)) {
            Informer<ConfigMap> maps = informers.of(ConfigMap.class);
            assertThat(informers.start(Duration.ofSeconds(10))).isTrue();
            new ObjectApi(client).create(map());
            eventually(
                    () -> assertThat(maps.find(new ObjectKey("default", "a"))).isPresent());
            assertThat(callers).allMatch(name -> name.contains("CN=system:node:a"));
        }
    }

    @Test
    void requestWithoutAResponseIsReportedAndRetried() {
        try (KubernetesClient client = Clients.overTls(
                "test", uri(), TlsMaterial.token(trust, () -> "token"), () -> timedOut.complete(null))) {
            client.getConfiguration().setRequestTimeout(2000);

            assertThat(new ObjectApi(client).find(ConfigMap.class, new ObjectKey("default", "unanswered")))
                    .isEmpty();
            assertThat(timedOut).isDone();
        }
    }

    @Test
    void watchesAndRequestsShareOneConnection() throws Exception {
        try (KubernetesClient client = Clients.overTls("test", uri(), TlsMaterial.token(trust, () -> "token"));
                Informers informers = new Informers(client)) {
            List.of(ConfigMap.class, Pod.class, Node.class, Service.class).forEach(informers::of);
            assertThat(informers.start(Duration.ofSeconds(10))).isTrue();
            new ObjectApi(client).create(map());

            eventually(() -> assertThat(callers).hasSize(9));
            assertThat(connections).hasSize(1);
        }
    }

    @Test
    void tokenIsFetchedForEachRequest() {
        List<String> tokens = new CopyOnWriteArrayList<>(List.of("first", "second"));
        try (KubernetesClient client = Clients.overTls(
                "test",
                uri(),
                TlsMaterial.token(trust, () -> tokens.size() > 1 ? tokens.removeFirst() : tokens.getFirst()))) {
            ObjectApi objects = new ObjectApi(client);
            objects.create(map());
            assertThat(objects.find(ConfigMap.class, new ObjectKey("default", "a")))
                    .isPresent();
            assertThat(callers).contains("Bearer second").allMatch(caller -> caller.startsWith("Bearer "));
        }
    }

    @Test
    void requestsAreCountedAndAllButWatchesAreTimed() throws Exception {
        try (KubernetesClient client = Clients.overTls("test", uri(), TlsMaterial.token(trust, () -> "token"))) {
            assertMetrics(client, uri().getAuthority());
        }
        try (KubernetesClient client = Clients.inProcess(api, List.of())) {
            assertMetrics(client, "in-process");
        }
    }

    private static void assertMetrics(KubernetesClient client, String host) throws Exception {
        assertThat(new ObjectApi(client).find(ConfigMap.class, new ObjectKey("default", "missing")))
                .isEmpty();
        StreamedGet.open(client, "/api/v1/configmaps?watch=true", "*/*", true)
                .body()
                .close();

        RestClientMetrics metrics = RestClientMetrics.of(client).orElseThrow();
        assertThat(metrics.requests())
                .containsExactly(
                        new RestClientMetrics.Requests("200", host, "GET", 1),
                        new RestClientMetrics.Requests("404", host, "GET", 1));
        assertThat(metrics.durations()).singleElement().satisfies(series -> {
            assertThat(series.counts()).containsOnly(0L, 1L).containsOnlyOnce(1L);
            assertThat(series.sumSeconds()).isPositive();
        });
    }

    @Test
    void connectionFailureIsCountedAsAnError() {
        URI stopped = uri();
        server.rejectNew();
        try (KubernetesClient client = Clients.overTls("test", stopped, TlsMaterial.token(trust, () -> "token"))) {
            var sent = client.getHttpClient()
                    .sendAsync(RawRequest.request(client).uri(stopped).build(), String.class);

            eventually(
                    () -> assertThat(RestClientMetrics.of(client).orElseThrow().requests())
                            .extracting(RestClientMetrics.Requests::code)
                            .containsExactly("<error>"));
            sent.cancel(true);
        }
    }

    private URI uri() {
        return URI.create("https://127.0.0.1:" + server.addresses().getFirst().getPort());
    }

    private static ConfigMap map() {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("a")
                .endMetadata()
                .build();
    }
}
