package io.kvorum.client;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.kvorum.http.Endpoint;
import io.kvorum.http.LocalCall;
import io.kvorum.model.task.Threads;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * Creates API clients that connect in-process or over TLS. The caller supplies its component name, such as {@code kube-scheduler}, which
 * becomes the field manager of its writes. Thread-safe.
 */
public final class Clients {
    /** The number of retries after a 429 or a 5xx response. */
    static final int RETRIES = 3;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private Clients() {}

    /**
     * Creates a client that calls the endpoint without a socket, authenticated with the certificate chain {@code identity} (leaf first).
     */
    public static KubernetesClient inProcess(Endpoint endpoint, List<X509Certificate> identity) {
        List<X509Certificate> chain = List.copyOf(identity);
        return inProcess("kvorum", endpoint, () -> chain);
    }

    /** Creates an in-process client whose identity is fetched for each call. */
    public static KubernetesClient inProcess(
            String program, Endpoint endpoint, Supplier<List<X509Certificate>> identity) {
        return inProcess(program, endpoint, identity, new RestClientMetrics());
    }

    /** Creates an in-process client that shares its metrics with other clients. */
    public static KubernetesClient inProcess(
            String program, Endpoint endpoint, Supplier<List<X509Certificate>> identity, RestClientMetrics metrics) {
        Config config =
                settings(program).withMasterUrl("http://in-process.invalid/").build();
        return new KubernetesClientBuilder()
                .withConfig(config)
                .withKubernetesSerialization(Json.forClients())
                .withHttpClientFactory(new InProcessHttpClientFactory(LocalCall.to(endpoint, identity), metrics))
                .withHttpClientBuilderConsumer(http -> http.tag(metrics))
                .withTaskExecutor(virtualThreads("client"))
                .build();
    }

    /** Creates a client for {@code https://host:port}. The certificate is fetched for each connection and the token for each request. */
    public static KubernetesClient overTls(String program, URI server, TlsMaterial material) {
        return overTls(program, server, material, () -> {});
    }

    /** @param onTimeout runs before a request that has timed out is retried */
    public static KubernetesClient overTls(String program, URI server, TlsMaterial material, Runnable onTimeout) {
        ConfigBuilder settings = settings(program).withMasterUrl(server.toString());
        var metrics = new RestClientMetrics();
        material.token().ifPresent(token -> settings.withOauthTokenProvider(token::get));
        return new KubernetesClientBuilder()
                .withConfig(settings.build())
                .withKubernetesSerialization(Json.forClients())
                .withHttpClientFactory(new VirtualThreadHttpFactory())
                .withHttpClientBuilderConsumer(http -> http.sslContext(
                                material.identity().stream().toArray(KeyManager[]::new),
                                new TrustManager[] {material.trust()})
                        .addOrReplaceInterceptor("metrics", new MetricsInterceptor(metrics, server.getAuthority()))
                        .addOrReplaceInterceptor("timeouts", new TimeoutInterceptor(onTimeout))
                        .tag(new ConnectionGate())
                        .tag(metrics))
                .withTaskExecutor(virtualThreads("client"))
                .build();
    }

    private static ConfigBuilder settings(String program) {
        return new ConfigBuilder(Config.empty())
                .withUserAgent(program)
                .withOnlyHttpWatches(
                        true) // HTTP watches share a connection; in-process calls cannot upgrade to WebSocket
                .withRequestTimeout((int) REQUEST_TIMEOUT.toMillis())
                .withRequestRetryBackoffLimit(RETRIES)
                .withMaxConcurrentRequests(1024)
                .withMaxConcurrentRequestsPerHost(1024)
                .withNamespace(null);
    }

    private static Executor virtualThreads(String name) {
        var threads = Threads.virtual(name);
        return task -> threads.newThread(task).start();
    }

    /** The JDK's HTTP client with its callbacks on virtual threads. */
    private static final class VirtualThreadHttpFactory extends JdkHttpClientFactory {
        @Override
        protected HttpClient.Builder createNewHttpClientBuilder() {
            return HttpClient.newBuilder().executor(virtualThreads("client-http"));
        }
    }
}
