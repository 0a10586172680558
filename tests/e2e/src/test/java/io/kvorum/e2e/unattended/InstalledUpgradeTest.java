package io.kvorum.e2e.unattended;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Installs two servers, a witness and an agent with the previous release. Under load, an upgrade fails on the last node and returns, the
 * next one succeeds, and the site is rolled back as the guide describes.
 */
@Tag("unattended")
final class InstalledUpgradeTest {
    private static final List<String> NODES = List.of("h1", "h2", "h3", "h4");
    private static final String WITNESS = "h3";
    private static final String AGENT = "h4";
    private static final String PODS =
            "kubectl get pods -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
    private static final String TILL = """
            kubectl apply -f - <<END
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: till}
            spec:
              selector: {matchLabels: {app: till}}
              template:
                metadata: {labels: {app: till}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
              volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
            END
            kubectl rollout status statefulset till
            """;

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("instup", "10.184.1", 4);

    private final UnattendedSite site = new UnattendedSite(hosts);
    private final AtomicInteger nextSecret = new AtomicInteger();
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void noWriteOrRequestIsLostAndEachReleaseRestoresTheOthersBackup() throws IOException {
        site.servers.remove(WITNESS);
        try (var releases = new ReleaseServer(site.lab, hosts.releases())) {
            String previous = releases.publishPrevious();
            String current = site.run("cat %s/channels/stable".formatted(hosts.releases()))
                    .strip();
            installSite(releases.url(), previous);
            saveReceipt("before");

            String failing = releases.publishFailingAs("agent");
            underLoad(previous, () -> {
                Shell.Outcome upgrade = upgrade("--version " + failing);
                assertThat(upgrade.out()).contains("on " + AGENT, "the nodes run as before");
            });
            site.run("k3s status --acknowledge UpgradeFailed/" + failing);
            awaitSettled();

            underLoad(current, () -> upgrade("").expectSuccess());
            awaitSettled();
            restoreReceipt("before");
            saveReceipt("after");

            underLoad(previous, () -> NODES.reversed().forEach(host -> rollBack(host, previous)));
            awaitSettled();
            restoreReceipt("after");
        }
    }

    private void installSite(String url, String version) {
        for (String host : site.servers) {
            hosts.root(host, """
                install -D -m 600 /dev/stdin /etc/rancher/k3s/config.yaml <<END
                site-name: shop-17
                virtual-ip: %s
                edge-failover: true
                secrets-encryption: true
                backup-target: [peers]
                END
                """.formatted(site.virtualIp));
        }
        for (String host : NODES) {
            hosts.root(host, "echo KVORUM_ROLLBACK_SECONDS=150 | tee /etc/default/k3s /etc/default/k3s-agent");
            String role = host.equals(AGENT) ? "agent" : host.equals(WITNESS) ? "server --witness" : "server";
            String joining = host.equals("h1") ? "--cluster-init" : "--server " + site.lab.url("h1");
            site.attempt(
                            host,
                            "GITHUB_URL=%s INSTALL_K3S_VERSION=%s sh %s/download/%2$s/k3s-install.sh %s %s --token %s"
                                    .formatted(url, version, hosts.releases(), role, joining, UnattendedSite.TOKEN))
                    .expectSuccess();
            awaitVersion(host, version);
        }
        site.deploy();
        site.run(TILL);
        awaitSettled();
    }

    private Shell.Outcome upgrade(String flags) {
        return hosts.tryRoot("h1", UnattendedSite.LIMIT.multipliedBy(3), "k3s upgrade " + flags);
    }

    /** Runs the current script without arguments. */
    private void rollBack(String host, String version) {
        site.attempt(host, "INSTALL_K3S_VERSION=%s sh %s/install.sh".formatted(version, hosts.releases()))
                .expectSuccess();
        awaitVersion(host, version);
        int writes = acknowledged.size();
        Await.until("further writes", UnattendedSite.LIMIT, () -> acknowledged.size() > writes + 5);
    }

    private void awaitVersion(String host, String version) {
        site.await(
                "h1",
                host.equals(WITNESS)
                        ? "k3s status | grep -w witness"
                        : "kubectl get node %s | grep -w Ready".formatted(host),
                version);
    }

    private void awaitSettled() {
        NODES.forEach(host -> site.await(
                host,
                "cd /var/lib/rancher/k3s/rollback/k3s* && [ -e good ] && [ ! -e trial ] && echo settled",
                "settled"));
        site.awaitHealthy();
    }

    /** @param version the one that all nodes run afterwards */
    private void underLoad(String version, Runnable change) {
        String containers = site.run(PODS);
        List<String> failures;
        try (ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = writer.scheduleWithFixedDelay(this::createSecret, 0, 500, TimeUnit.MILLISECONDS);
            failures = site.failuresDuring(change);
        }
        System.out.printf("%d writes; failed requests: %s%n", acknowledged.size(), failures);
        NODES.forEach(host -> awaitVersion(host, version));
        for (String host : site.servers) {
            assertThat(hosts.kubectl(host, "get secrets -o name").lines()).containsAll(acknowledged);
        }
        assertThat(site.run(PODS)).isEqualTo(containers);
        assertThat(failures).isEmpty();
    }

    private void createSecret() {
        int number = nextSecret.incrementAndGet();
        String command = "kubectl --request-timeout=5s create secret generic s%d --from-literal=a=b".formatted(number);
        if (site.attempt(site.servers.get(number % site.servers.size()), command)
                        .exitCode()
                == 0) {
            acknowledged.add("secret/s" + number);
        }
    }

    /** Retries, because a scheduled backup may be running. */
    private void saveReceipt(String text) {
        site.run("kubectl exec till-0 -- sh -c 'echo %s >/data/receipt'".formatted(text));
        site.await("h1", "k3s backup save && k3s backup verify && echo finished", "finished");
    }

    private void restoreReceipt(String text) {
        site.run("kubectl exec till-0 -- sh -c 'echo changed >/data/receipt'");
        site.await("h1", "k3s backup restore --claim default/data-till-0 --replace && echo finished", "finished");
        site.await("h1", "kubectl exec till-0 -- cat /data/receipt", text);
    }
}
