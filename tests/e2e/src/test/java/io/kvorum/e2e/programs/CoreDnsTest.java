package io.kvorum.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Tests {@code --coredns-pods} with the real CoreDNS. One client pod lasts through both kinds of cluster DNS. */
final class CoreDnsTest extends ProgramFixture {
    private static final String SERVICE = "kubernetes.default.svc.cluster.local";
    private static final String CUSTOM_NAME = "any.custom.test";
    /** The plugin erratic, which the built-in server lacks, responds with this address. */
    private static final String CUSTOM_ADDRESS = "192.0.2.53";

    @Test
    void servesClusterDnsUntilTheSettingIsTurnedOff() throws IOException {
        // CoreDNS would otherwise forward to a public resolver.
        Files.writeString(lab.path("h1", "/etc/resolv.conf"), "nameserver %s.254\n".formatted(lab.subnet()));
        startWithImage("coredns", "--coredns-pods");
        startBusybox("client");
        await(
                "two available CoreDNS pods",
                () -> server.tryKubectl(
                        "get", "-n", "kube-system", "deployment/coredns", "-o", "jsonpath={.status.availableReplicas}"),
                "2"::equals);

        server.apply("""
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: coredns-custom, namespace: kube-system}
                data:
                  queries.override: log
                  custom.server: |
                    custom.test:53 {
                        erratic {
                            delay 1 1ms
                        }
                    }
                """);
        awaitAddress(CUSTOM_NAME, CUSTOM_ADDRESS);
        await(
                "a Service's name in the query log of CoreDNS",
                () -> {
                    awaitAddress(SERVICE, "10.43.0.1");
                    return server.tryKubectl("logs", "-n", "kube-system", "-l", "k8s-app=kube-dns");
                },
                log -> log.contains("A IN " + SERVICE));

        restartWithBuiltInDns();

        await(
                "the removal of the CoreDNS pods",
                () -> server.tryKubectl("get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-dns", "-o", "name"),
                String::isEmpty);
        awaitAddress(SERVICE, "10.43.0.1");
        assertThat(lookUp(CUSTOM_NAME).out()).contains("SERVFAIL");
    }

    private void restartWithBuiltInDns() {
        server.kill("TERM");
        Await.until("the server's exit", LIMIT, () -> !server.isRunning(), server::log);
        lab.spawn("h1", "kvorum", server.serverCommand("--disable=traefik", "--coredns-pods=false"));
        server.awaitReady();
    }

    private void awaitAddress(String name, String address) {
        await("the address of " + name, () -> lookUp(name), response -> response.endsWith("Address: " + address));
    }

    private Shell.Outcome lookUp(String name) {
        return exec("client", "nslookup", "-type=a", name + ".");
    }
}
