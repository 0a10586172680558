package io.kvorum.e2e.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replaces cluster DNS on a running server. A web server on port 53 stands for the user's DNS server. */
@Tag("settings")
class OwnDnsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String SERVICE = """
            apiVersion: v1
            kind: Service
            metadata: {name: kube-dns, namespace: kube-system}
            spec: {clusterIP: 10.43.0.10, selector: {app: dns}, ports: [{port: 53}]}
            """;

    @RegisterExtension
    private static final Lab LAB = new Lab("owndns", "10.253.0", 1);

    private OneServer server;

    @Test
    void disablingCoreDnsLeavesItsAddressToTheUser() throws IOException {
        server = OneServer.start(LAB);
        Await.until("the built-in objects", LIMIT, () -> objects().lines().count() == 3);
        kubectl("run", "own", "--image=busybox:1", "--labels=app=dns", "--", "httpd", "-f", "-p", "53", "-h", "/etc");

        restartWithoutCoreDns();
        Await.until("their removal", LIMIT, () -> objects().isBlank());
        server.kubectlWith(SERVICE, "create", "-f", "-").expectSuccess();
        awaitOwnServer();
        assertThat(onHost("ss", "-lnu")).doesNotContain("169.254.20.10");
    }

    private void restartWithoutCoreDns() {
        server.kill("TERM");
        Await.until("the server's exit", LIMIT, () -> !server.isRunning());
        LAB.spawn("h1", "kvorum", server.serverCommand("--disable=traefik,coredns"));
        server.awaitReady();
    }

    private void awaitOwnServer() {
        Await.until(
                "the user's server",
                LIMIT,
                () -> onHost("curl", "-s", "--max-time", "2", "10.43.0.10:53/hostname")
                        .startsWith("own"));
    }

    private String objects() {
        return kubectl("get", "services,deployments,configmaps", "-l", "k8s-app=kube-dns", "-o", "name");
    }

    private String kubectl(String... arguments) {
        return server.kubectl(Stream.concat(Stream.of("-n", "kube-system"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static String onHost(String... command) {
        return LAB.exec("h1", LIMIT, command).out();
    }
}
