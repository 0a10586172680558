package io.kvorum.e2e.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the Ingress ports with several kinds of clients, on the cluster of {@link ServiceNetworkTest}. */
final class IngressClients {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final Lab lab;
    private final OneServer server;

    IngressClients(Lab lab, OneServer server) {
        this.lab = lab;
        this.server = server;
    }

    /** Skips the test where the build could not get Traefik. */
    void awaitTraefik() {
        assumeTrue(Distribution.hasTraefik(), "the image of Traefik needs micromamba and amd64");
        Await.until(
                "Traefik",
                Duration.ofMinutes(4),
                () -> server.tryKubectl("-n", "kube-system", "rollout", "status", "deployment/traefik", "--timeout=20s")
                                .exitCode()
                        == 0,
                () -> server.tryKubectl("-n", "kube-system", "describe", "pods").out() + server.log());
    }

    /** Returns a line of htpasswd. */
    static String user(String name, String password) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(password.getBytes(StandardCharsets.UTF_8));
            return name + ":{SHA}" + Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** The response for a client that resolves the URL's host to the node and ignores its certificate. */
    String asked(String url, String... options) {
        String host = url.replaceFirst("https?://([^/:]*).*", "$1");
        List<String> nodes = List.of(":80:", ":443:").stream()
                .flatMap(port -> List.of("--resolve", host + port + lab.address("h1")).stream())
                .toList();
        List<String> command = new ArrayList<>(List.of("curl", "-sk", "--max-time", "5"));
        if (host.endsWith(".example")) {
            command.addAll(nodes);
        }
        command.addAll(List.of(options));
        command.add(url);
        return lab.exec("h1", SOON, command).out();
    }

    /** As K3s's users write them. */
    private static final String TILL = """
            apiVersion: v1
            kind: Secret
            metadata: {name: till-users}
            stringData: {users: "%s"}
            ---
            apiVersion: traefik.io/v1alpha1
            kind: Middleware
            metadata: {name: till-password}
            spec: {basicAuth: {secret: till-users}}
            ---
            apiVersion: traefik.io/v1alpha1
            kind: Middleware
            metadata: {name: till-strip}
            spec: {stripPrefix: {prefixes: [/till]}}
            ---
            apiVersion: traefik.io/v1alpha1
            kind: IngressRoute
            metadata: {name: till}
            spec:
              entryPoints: [web, websecure]
              routes:
              - match: Host(`till.example`) && PathPrefix(`/till`)
                kind: Rule
                services: [{name: web, port: 8080}]
                middlewares: [{name: till-password}, {name: till-strip}]
            """;

    private boolean isRejected(String url, String... options) {
        return asked(url, options).contains("401 Unauthorized");
    }

    void anIngressRouteRequiresTheCurrentPassword() {
        awaitTraefik();
        server.apply(TILL.formatted(user("anna", "first")));
        Await.until(
                "the till",
                SOON,
                () -> asked("http://till.example/till/", "-u", "anna:first").contains("Welcome"));
        Await.until("a request for the password", SOON, () -> isRejected("http://till.example/till/"));

        server.apply(TILL.formatted(user("anna", "second")));
        Await.until(
                "the new password",
                SOON,
                () -> asked("https://till.example/till/", "-u", "anna:second").contains("Welcome"));
        Await.until("an end of the old one", SOON, () -> isRejected("http://till.example/till/", "-u", "anna:first"));

        server.kubectl("delete", "middleware", "till-password");
        Await.until(
                "a closed till", SOON, () -> asked("http://till.example/till/").contains("404 page not found"));
        assertThat(server.kubectl("-n", "kube-system", "logs", "deployment/traefik"))
                .contains("default-till-password@kubernetescrd");
        server.kubectl("delete", "ingressroute", "till");
    }

    /** The certificate that a caller of this host gets. */
    private String certificateOf(String host) {
        return lab.exec(
                        "h1",
                        SOON,
                        "sh",
                        "-c",
                        "openssl s_client -connect %s:443 -servername %s </dev/null 2>/dev/null | openssl x509 -noout -subject"
                                .formatted(lab.address("h1"), host))
                .out();
    }

    void aRenewedCertificateCountsFromTheNextConnectionOn() {
        awaitTraefik();
        for (String name : List.of("first", "second")) {
            lab.exec(
                    "h1",
                    SOON,
                    "openssl",
                    "req",
                    "-x509",
                    "-newkey",
                    "rsa:2048",
                    "-nodes",
                    "-days",
                    "9",
                    "-subj",
                    "/CN=" + name,
                    "-addext",
                    "subjectAltName=DNS:safe.example",
                    "-keyout",
                    "/run/tls.key",
                    "-out",
                    "/run/tls.crt");
            String secret = server.kubectl(
                    "create",
                    "secret",
                    "tls",
                    "safe",
                    "--cert=" + lab.path("h1", "/run/tls.crt"),
                    "--key=" + lab.path("h1", "/run/tls.key"),
                    "--dry-run=client",
                    "-o",
                    "yaml");
            server.apply(secret + """
                    ---
                    apiVersion: networking.k8s.io/v1
                    kind: Ingress
                    metadata: {name: safe}
                    spec:
                      tls: [{hosts: [safe.example], secretName: safe}]
                      rules:
                      - host: safe.example
                        http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}]}
                    """);

            Await.until(
                    "the certificate " + name,
                    SOON,
                    () -> certificateOf("safe.example").contains(name));
        }
        server.kubectl("delete", "ingress", "safe");
    }

    /** The API's own watch is there as one. */
    void aWebSocketGoesThroughTheIngress() throws Exception {
        awaitTraefik();
        server.apply("""
                apiVersion: traefik.io/v1alpha1
                kind: ServersTransport
                metadata: {name: api}
                spec: {rootCAs: [{configMap: kube-root-ca.crt}], serverName: kubernetes.default.svc}
                ---
                apiVersion: traefik.io/v1alpha1
                kind: IngressRoute
                metadata: {name: api}
                spec:
                  routes:
                  - match: PathPrefix(`/api`)
                    services: [{name: kubernetes, port: 443, serversTransport: api}]
                """);
        String url = "/api/v1/namespaces/default/pods/asker/exec?container=main&command=echo&command=hello&stdout=true";
        server.kubectl(
                "create", "clusterrolebinding", "socket", "--clusterrole=admin", "--serviceaccount=default:default");
        String token = server.kubectl("create", "token", "default").strip();
        Await.until("the API", SOON, () -> asked("http://any.example/api").contains("Unauthorized"));

        var heard = new CompletableFuture<String>();
        WebSocket socket;
        try (HttpClient client = HttpClient.newHttpClient()) {
            socket = client.newWebSocketBuilder()
                    .subprotocols("v5.channel.k8s.io", "v4.channel.k8s.io")
                    .header("Authorization", "Bearer " + token)
                    .buildAsync(URI.create("ws://" + lab.address("h1") + url), new FirstWords(heard))
                    .get(20, TimeUnit.SECONDS);
            assertThat(heard.get(20, TimeUnit.SECONDS)).contains("hello");
            socket.abort();
        }
        server.kubectl("delete", "ingressroute", "api");
        server.kubectl("delete", "clusterrolebinding", "socket");
    }

    /** Receives the first text of a container's output, which is prefixed with the stream number. */
    private record FirstWords(CompletableFuture<String> heard) implements WebSocket.Listener {
        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean isLast) {
            if (data.remaining() > 1) {
                heard.complete(StandardCharsets.UTF_8.decode(data).toString());
            }
            socket.request(1);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            heard.completeExceptionally(error);
        }
    }

    /** A real etcd and its own client speak through the ingress. */
    void aBackEndOfGrpcIsServedOverHttp2() {
        awaitTraefik();
        String address = lab.address("h1");
        String url = "http://" + address + ":2399";
        lab.spawn(
                "h1",
                "books",
                List.of(
                        "etcd",
                        "--data-dir",
                        "/run/books",
                        "--listen-client-urls",
                        url,
                        "--advertise-client-urls",
                        url,
                        "--listen-peer-urls",
                        "http://127.0.0.1:2398"));
        server.apply("""
                apiVersion: v1
                kind: Service
                metadata: {name: books, annotations: {traefik.ingress.kubernetes.io/service.serversscheme: h2c}}
                spec: {ports: [{port: 2379, targetPort: 2399}]}
                ---
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: books-1, labels: {kubernetes.io/service-name: books}}
                addressType: IPv4
                ports: [{port: 2399}]
                endpoints: [{addresses: [%s]}]
                ---
                apiVersion: networking.k8s.io/v1
                kind: Ingress
                metadata: {name: books}
                spec:
                  rules:
                  - http:
                      paths:
                      - path: /etcdserverpb.
                        pathType: ImplementationSpecific
                        backend: {service: {name: books, port: {number: 2379}}}
                """.formatted(address));
        String[] client = {
            "env",
            "ETCDCTL_API=3",
            "etcdctl",
            "--endpoints=https://" + address + ":443",
            "--insecure-transport=false",
            "--insecure-skip-tls-verify",
            "--command-timeout=3s"
        };

        Await.until(
                "a put",
                SOON,
                () -> lab.exec("h1", SOON, with(client, "put", "shelf", "full"))
                        .out()
                        .contains("OK"));
        assertThat(lab.exec("h1", SOON, with(client, "get", "shelf")).out()).isEqualTo("shelf\nfull\n");
        server.kubectl("delete", "ingress,service", "books");
        lab.kill("h1", "books", "KILL");
    }

    private static String[] with(String[] command, String... further) {
        return Stream.concat(Stream.of(command), Stream.of(further)).toArray(String[]::new);
    }

    void aRollingUpdateBehindTheIngressLosesNoRequest() throws Exception {
        awaitTraefik();
        server.apply("""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: rolling}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: rolling}}
                  template:
                    metadata: {labels: {app: rolling}}
                    spec:
                      containers:
                      - name: main
                        image: nginx
                        readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}
                        lifecycle: {preStop: {sleep: {seconds: 5}}}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: rolling}
                spec: {selector: {app: rolling}, ports: [{port: 80}]}
                ---
                apiVersion: traefik.io/v1alpha1
                kind: Middleware
                metadata: {name: rolling}
                spec: {replacePath: {path: /}}
                ---
                apiVersion: networking.k8s.io/v1
                kind: Ingress
                metadata:
                  name: rolling
                  annotations: {traefik.ingress.kubernetes.io/router.middlewares: default-rolling@kubernetescrd}
                spec:
                  rules:
                  - http: {paths: [{path: /rolling, pathType: Prefix, backend: {service: {name: rolling, port: {number: 80}}}}]}
                """);
        server.kubectl("rollout", "status", "deployment/rolling", "--timeout=60s");
        Await.until("an answer", SOON, () -> asked("http://any.example/rolling").contains("Welcome"));

        try (var callers = new ContinuousClients(URI.create("http://" + lab.address("h1") + "/rolling"))) {
            Await.until("steady answers", SOON, () -> callers.answered() > 500);
            server.kubectl("rollout", "restart", "deployment/rolling");
            server.kubectl("rollout", "status", "deployment/rolling", "--timeout=90s");
            long answered = callers.answered();
            Await.until("more answers", SOON, () -> callers.answered() > answered + 100);

            assertThat(callers.failures()).isEmpty();
        }
        server.kubectl("delete", "ingress,deployment,service", "rolling");
    }
}
