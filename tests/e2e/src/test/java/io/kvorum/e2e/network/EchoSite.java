package io.kvorum.e2e.network;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A server with Traefik and the application of echo.yaml, and requests to it. Used by one thread. */
final class EchoSite {
    static final Duration SOON = Duration.ofMinutes(2);

    private final Lab lab;
    private final OneServer server;
    private final IngressClients clients;

    EchoSite(OneServer server) {
        this.lab = server.lab();
        this.server = server;
        this.clients = new IngressClients(lab, server);
    }

    static EchoSite start(Lab lab, String... flags) throws IOException {
        assumeTrue(Distribution.hasTraefik(), "the image of Traefik needs micromamba and amd64");
        var site = new EchoSite(OneServer.startWithTraefik(lab, flags));
        site.deploy();
        return site;
    }

    void deploy() throws IOException {
        server.apply(Files.readString(Lab.repository().resolve("tests/e2e/src/test/resources/echo.yaml")));
        clients.awaitTraefik();
        awaitStatus(200, "http://plain.example/");
    }

    OneServer server() {
        return server;
    }

    String get(String url, String... options) {
        return clients.asked(url, options);
    }

    int status(String url, String... options) {
        Stream<String> onlyStatus = Stream.of("-o", "/dev/null", "-w", "%{http_code}");
        return Integer.parseInt(
                get(url, Stream.concat(onlyStatus, Stream.of(options)).toArray(String[]::new)));
    }

    void awaitStatus(int wanted, String url, String... options) {
        Await.until(
                wanted + " from " + url,
                SOON,
                () -> status(url, options) == wanted,
                () -> get(url, options) + "\n" + evidence());
    }

    String evidence() {
        return system("get", "pods,services,events").out()
                + system("logs", "-l", "app.kubernetes.io/name=traefik", "--tail=15")
                        .out();
    }

    Shell.Outcome system(String... arguments) {
        return server.tryKubectl(Stream.concat(Stream.of("-n", "kube-system"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Creates an object of Traefik from its spec in flow style. */
    void traefikObject(String kind, String name, String spec) {
        server.apply("apiVersion: traefik.io/v1alpha1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n"
                .formatted(kind, name, spec));
    }

    /** Serves NAME.example from the application, behind a Middleware of that name. */
    void behind(String name, String middleware) {
        traefikObject("Middleware", name, middleware);
        server.kubectl(
                "create",
                "ingress",
                name,
                "--rule=" + name + ".example/*=echo:80",
                "--annotation=traefik.ingress.kubernetes.io/router.middlewares=default-" + name + "@kubernetescrd");
    }

    /** Shows that Traefik still follows changes. */
    void expectNewIngressToBeServed(String name) {
        server.kubectl("create", "ingress", name, "--rule=" + name + ".example/*=echo:80");
        awaitStatus(200, "http://" + name + ".example/");
    }

    void configure(String values) {
        server.apply("""
                apiVersion: helm.cattle.io/v1
                kind: HelmChartConfig
                metadata: {name: traefik, namespace: kube-system}
                spec:
                  valuesContent: |
                """ + values.indent(4));
    }

    /** Waits until all pods have an argument, and no other pod is left. */
    void awaitArgument(String argument) {
        Await.until(
                "Traefik with " + argument,
                SOON,
                () -> {
                    List<String> pods = system(
                                    "get",
                                    "pods",
                                    "-l",
                                    "app.kubernetes.io/name=traefik",
                                    "-o",
                                    "jsonpath={range .items[*]}{.status.containerStatuses[0].ready} {.spec.containers[0].args}{\"\\n\"}{end}")
                            .out()
                            .lines()
                            .toList();
                    return !pods.isEmpty()
                            && pods.stream().allMatch(pod -> pod.startsWith("true") && pod.contains(argument));
                },
                this::evidence);
    }

    /** Creates /run/NAME.crt and /run/NAME.key on the host, for its address. */
    void selfSigned(String name) {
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
                        "subjectAltName=IP:" + lab.address("h1"),
                        "-keyout",
                        "/run/" + name + ".key",
                        "-out",
                        "/run/" + name + ".crt")
                .expectSuccess();
    }
}
