package io.kvorum.e2e.network;

import static io.kvorum.e2e.network.EchoSite.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server and an agent of the last release with nginx, whose distribution the variable KVORUM_PREVIOUS names. */
@Tag("traefik")
class TraefikUpgradeTest {
    private static final List<String> HOSTS = List.of("h1", "h2");

    @RegisterExtension
    private final Lab lab = new Lab("nginx", "10.133.0", 2);

    private OneServer server;
    private EchoSite site;

    @Test
    void nginxIsReplacedNodeByNodeAndTraefikIsUpdatedWithoutLosingARequest() throws IOException {
        String previous = System.getenv("KVORUM_PREVIOUS");
        assumeTrue(previous != null && Distribution.hasTraefik(), "run ./dev traefik, with micromamba on amd64");
        startPrevious(Path.of(previous));

        try (var first = callers("h1");
                var second = callers("h2")) {
            restart("h1", server.serverCommand());
            awaitProxies("h1 nginx", "h1 traefik", "h2 nginx", "h2 traefik");
            site.expectNewIngressToBeServed("during");

            restart("h2", server.agentCommand());
            awaitProxies("h1 traefik", "h2 traefik");
            assertThat(site.system("get", "secret", "ingress-routes").exitCode())
                    .isNotZero();
            assertThat(site.status("http://guarded.example/")).isEqualTo(401);
            assertThat(site.get("http://api.example/version"))
                    .as("a backend with a certificate of a private CA")
                    .contains("Unauthorized");
            assertThat(site.system("get", "service", "traefik", "-o", "jsonpath={.spec.externalTrafficPolicy}")
                            .out())
                    .isEqualTo("Local");

            site.system("rollout", "restart", "deployment/traefik").expectSuccess();
            site.system("rollout", "status", "deployment/traefik", "--timeout=110s")
                    .expectSuccess();
            awaitProxies("h1 traefik", "h2 traefik");

            String restrict = "annotate namespace kube-system kvorum.io/trusted-placement=true --overwrite";
            assertThat(lab.exec("h1", SOON, Distribution.command("kvorum", "doctor"))
                            .out())
                    .contains("kubectl " + restrict);
            server.kubectl(restrict.split(" "));
            awaitProxies("h1 traefik");

            assertThat(List.of(first, second)).allSatisfy(each -> {
                assertThat(each.answered()).isGreaterThan(100);
                assertThat(each.failures()).isEmpty();
            });
        }
    }

    private void startPrevious(Path distribution) throws IOException {
        server = OneServer.on(lab);
        site = new EchoSite(server);
        startPrevious("h1", server.serverCommand(), distribution);
        server.awaitReady();
        site.deploy();
        startPrevious("h2", server.agentCommand(), distribution);
        // nginx ignored both, and recommended a TLSOption of one's own, which conflicts with the value
        site.configure("{deployment: {replicas: 1}, tlsOptions: {default: {minVersion: VersionTLS12}}}");
        server.apply("""
                apiVersion: traefik.io/v1alpha1
                kind: TLSOption
                metadata: {name: default, namespace: kube-system}
                spec: {minVersion: VersionTLS12}
                """);
        server.kubectl(
                "create",
                "secret",
                "generic",
                "users",
                "--from-literal=users=" + IngressClients.user("anna", "secret"));
        site.behind("guarded", "{basicAuth: {secret: users}}");
        server.kubectl("create", "ingress", "api", "--rule=api.example/*=kubernetes:443");
        server.kubectl("create", "ingress", "all", "--rule=/steady=echo:80");
        for (String host : HOSTS) {
            site.awaitStatus(200, "http://" + lab.address(host) + "/steady");
        }
    }

    private void startPrevious(String host, List<String> command, Path distribution) {
        Distribution.provideImages(lab, host);
        lab.spawn(
                host,
                "kvorum",
                command.stream()
                        .map(word -> word.replace(Distribution.DIRECTORY.toString(), distribution.toString()))
                        .toList());
    }

    private ContinuousClients callers(String host) {
        return new ContinuousClients(URI.create("http://" + lab.address(host) + "/steady"), 1);
    }

    private void restart(String host, List<String> command) {
        lab.kill(host, "kvorum", "TERM");
        Await.until("the end of " + host, SOON, () -> !lab.isRunning(host, "kvorum"));
        lab.spawn(host, "kvorum", command);
    }

    private void awaitProxies(String... expected) {
        String columns = "jsonpath={range .items[*]}{.spec.nodeName} {.spec.containers[0].name}{\"\\n\"}{end}";
        Await.until(
                "the pods " + List.of(expected),
                SOON.multipliedBy(2),
                () -> site.system("get", "pods", "-o", columns)
                        .out()
                        .lines()
                        .sorted()
                        .toList()
                        .equals(List.of(expected)),
                () -> site.evidence() + server.log());
    }
}
