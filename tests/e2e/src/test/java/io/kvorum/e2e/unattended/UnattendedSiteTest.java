package io.kvorum.e2e.unattended;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import io.kvorum.e2e.site.Receiver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows one site from its first power-on, on hosts that boot systemd and use DHCP. The steps build on each other. */
@Tag("unattended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UnattendedSiteTest {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int POWER_CUTS = Integer.getInteger("unattended.cuts", 2);

    /** Selects the steps that follow the formation. */
    private static final Pattern ONLY = Pattern.compile(System.getProperty("unattended.only", ""));

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("alone", "10.88.7", 4).withDhcp("dhcpcd,networkd");

    private static final Random random = new Random(SEED);
    private static UnattendedSite site;
    private static ReleaseServer releases;
    private static Receiver receiver;
    private static int powerCuts;

    @BeforeAll
    static void prepareHosts() throws IOException {
        assertThat(UnattendedSiteTest.class.getDeclaredMethods())
                .as("the steps that --only selects from")
                .anyMatch(step -> step.isAnnotationPresent(Test.class)
                        && ONLY.matcher(step.getName()).find());
        site = new UnattendedSite(hosts);
        releases = new ReleaseServer(site.lab, hosts.releases());
        receiver = new Receiver(site.lab);
        for (String host : List.of("h4", "h3", "h2", "h1")) {
            site.install(host, releases);
            hosts.root(host, """
                echo 'disable: [traefik]' >>/etc/rancher/k3s/config.yaml
                mkdir -p /mnt/usb
                echo 'usb /mnt/usb tmpfs nofail' >>/etc/fstab
                """);
            site.lab.powerOff(host);
        }
    }

    @AfterAll
    static void closeServers() {
        Optional.ofNullable(releases).ifPresent(ReleaseServer::close);
        Optional.ofNullable(receiver).ifPresent(Receiver::close);
    }

    @BeforeEach
    void select(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        assumeTrue(name.startsWith("threeHosts") || ONLY.matcher(name).find(), "not selected");
    }

    private static Duration time(String what, Runnable action) {
        long start = System.nanoTime();
        action.run();
        Duration taken = Duration.ofNanos(System.nanoTime() - start);
        System.out.printf("   %s: %d s%n", what, taken.toSeconds());
        return taken;
    }

    private static void awaitNotification(String text) {
        Await.until(
                "a notification of " + text,
                UnattendedSite.LIMIT,
                () -> receiver.notifications().stream()
                        .anyMatch(each -> each.problems().toString().contains(text)));
    }

    @Test
    @Order(1)
    void threeHostsFromOneImageFormOneCluster() {
        List<String> order = new ArrayList<>(site.servers);
        Collections.shuffle(order, random);
        int early = random.nextInt(3);
        for (int i = 0; i < 2; i++) {
            site.lab.powerOn(order.get(i));
            if (i < early) {
                site.await(order.get(i), "systemctl status k3s", "it sees " + (i + 1));
            }
        }
        site.lab.powerOn(order.get(2));
        time("from the last start to healthy", site::awaitHealthy);

        assertThat(site.run("kubectl get nodes -o name").lines())
                .containsExactlyInAnyOrderElementsOf(site.servers.stream()
                        .map(host -> "node/" + site.nodeOf(host))
                        .toList())
                .doesNotHaveDuplicates();
    }

    @Test
    @Order(2)
    void settingsReachAllServersWithoutAFailedRequest() {
        site.deploy();
        assertThat(site.attempt("h1", "k3s site set backup-retention=many").expectFailure())
                .contains("must be 0 or a positive number");

        assertThat(site.failuresDuring(() -> time(
                        "k3s site set",
                        () -> System.out.println(site.run(
                                "k3s site set site-name=shop-17 backup-target=peers,/mnt/usb backup-disable-schedule=true replace-server-after=1h notify-url="
                                        + receiver.url() + "secret")))))
                .isEmpty();

        for (String host : site.servers) {
            assertThat(hosts.root(host, "k3s site get"))
                    .containsPattern("site-name +site +shop-17")
                    .containsPattern(
                            "replace-server-after +local +%ds".formatted(UnattendedSite.REPLACE_AFTER.toSeconds()))
                    .doesNotContain("/secret");
        }
        assertThat(site.run("etcdctl get --prefix /kvorum/site; kubectl get nodes -o yaml; journalctl -u k3s"))
                .doesNotContain("/secret");
        assertThat(site.attempt("h1", "k3s site set replace-server-after=").exitCode())
                .as("a change that every server overrides")
                .isOne();
        site.await("h2", "k3s site list /mnt/usb | awk '{ print $1, $2, $4 }'", "shop-17 healthy 3/3");
    }

    @Test
    @Order(3)
    void anUpgradeDownloadsOnceAndFailsNoRequest() {
        String version = releases.publishCopy();
        Set<String> before = site.releases();
        assertThat(site.run("k3s upgrade --channel latest --dry-run")).contains(version, "Nothing was changed");
        assertThat(site.releases()).isEqualTo(before);

        assertThat(site.failuresDuring(
                        () -> time("k3s upgrade", () -> System.out.println(site.run("k3s upgrade --channel latest")))))
                .isEmpty();

        assertThat(site.releases()).containsExactly(ReleaseServer.hashOf(version));
        assertThat(releases.downloads(version)).isOne();
    }

    @Test
    @Order(4)
    void aChannelIsFollowedWithinItsWindow() {
        String version = releases.publishVariant("");
        // The window opened an hour ago, which is the longest delay.
        site.run(
                "k3s site set upgrade-channel=latest upgrade-window=$(date -d '-1 hour' +%H:%M)-$(date -d '+2 hours' +%H:%M)");

        site.await("h1", "k3s upgrade --status", version + " is complete");

        assertThat(site.releases()).containsExactly(ReleaseServer.hashOf(version));
        site.run("k3s site set upgrade-channel=");
    }

    @Test
    @Order(5)
    void aReleaseThatDoesNotStartOnOneHostIsRevertedEverywhere() {
        String leader = site.run("k3s status -o json | sed -n 's/.*\"leader\" : \"shop-\\(.*\\)\".*/\\1/p'")
                .strip();
        assertThat(leader).isNotEmpty();
        String version = releases.publishFailingOn(leader);

        assertThat(site.failuresDuring(() -> expectRollback(version, "did not start")))
                .isEmpty();

        assertThat(site.attempt("h1", "k3s upgrade --version " + version).expectFailure())
                .contains("--retry");
    }

    @Test
    @Order(6)
    void aReleaseThatBreaksThePodNetworkIsReverted() {
        expectRollback(releases.publishWithoutPodNetwork(), "got worse");
    }

    private static void expectRollback(String version, String reason) {
        Set<String> before = site.releases();
        time("a failed upgrade", () -> {
            Shell.Outcome upgrade = site.attempt("h1", "k3s upgrade --version " + version);
            System.out.println(upgrade.out() + upgrade.err());
            assertThat(upgrade.exitCode()).isOne();
            assertThat(upgrade.out()).contains(reason, "the nodes run as before");
        });
        assertThat(site.releases()).isEqualTo(before);
        awaitNotification(version);
        site.run("k3s status --acknowledge UpgradeFailed/" + version);
        site.awaitHealthy();
    }

    @Test
    @Order(7)
    void afterAPowerCutAllNodesEndOnOneRelease() {
        IntStream.range(0, POWER_CUTS).forEach(_ -> cutPowerDuringAnUpgrade());
    }

    private static void cutPowerDuringAnUpgrade() {
        int cut = ++powerCuts;
        String version = releases.publishVariant("");
        site.run("k3s upgrade --no-wait --version " + version);
        Duration moment = Duration.ofMillis(random.nextInt(90_000));
        List<String> off = random.nextBoolean() ? site.servers : List.of(site.servers.get(random.nextInt(3)));
        LockSupport.parkNanos(moment.toNanos());
        hosts.patiently(
                "h1",
                "kubectl create configmap cut-%d --dry-run=client -o yaml | kubectl apply -f - || { sleep 15; kubectl create configmap cut-%1$d; }"
                        .formatted(cut));
        off.forEach(site.lab::powerOff);
        off.forEach(site.lab::powerOn);

        site.await("h1", "k3s upgrade --status | grep -E 'is complete|run as before'", version);
        Shell.Outcome result = site.attempt("h1", "k3s upgrade --status");
        System.out.printf(
                "   power cut of %s after %d s: %s%n",
                off, moment.toSeconds(), result.out().lines().toList().getLast());
        if (result.exitCode() != 0) {
            awaitNotification(version);
            site.run("k3s status --acknowledge UpgradeFailed/" + version);
        }
        site.awaitHealthy();
        assertThat(site.releases()).hasSize(1);
        assertThat(site.releases().contains(ReleaseServer.hashOf(version))).isEqualTo(result.exitCode() == 0);
        site.run("kubectl get configmap cut-" + cut);
    }

    @Test
    @Order(8)
    void theInstallScriptKeepsAWorkingConfiguration() {
        String install = "INSTALL_K3S_SKIP_DOWNLOAD=true GITHUB_URL=%s sh %s/install.sh server"
                .formatted(releases.url(), hosts.releases());
        String process = "systemctl show -p MainPID k3s";
        site.await("h2", "ls /var/lib/rancher/k3s/rollback/k3s/trial 2>&1", "No such file");
        String running = hosts.root("h2", process);

        assertThat(site.attempt("h2", install + " --backup-retention many").expectFailure())
                .contains("was not changed");
        assertThat(hosts.root("h2", install)).contains("nothing changed");
        assertThat(hosts.root("h2", process + "; grep -c many /etc/systemd/system/k3s.service || true"))
                .isEqualTo(running + "0\n");

        // No check finds that the port is taken.
        hosts.root(
                "h2",
                "systemd-run busybox httpd -f -p 7443; echo 'https-listen-port: 7443' >>/etc/rancher/k3s/config.yaml");
        assertThat(site.attempt("h2", install).expectFailure())
                .contains("has returned to its previous release and configuration");

        assertThat(hosts.root("h2", "cat /etc/rancher/k3s/config.yaml")).doesNotContain("7443");
        assertThat(hosts.root("h2", "cat /var/lib/rancher/k3s/rollback/k3s/rejected/files/etc/rancher/k3s/config.yaml"))
                .contains("7443");
        site.await("h1", "k3s status", "NodeRolledBack");
        hosts.root("h2", install);
        site.awaitHealthy();
    }

    @Test
    @Order(9)
    void aBlankHostReplacesAFailedOneWhichKeepsItsData() {
        String failed = site.nodeOf("h3");
        site.run("""
            kubectl apply -f - <<END
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
            END
            kubectl run writer --image=busybox:1 --restart=Never --overrides='{"spec": {"nodeSelector": {"kubernetes.io/hostname": "%s"},
              "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}],
              "containers": [{"name": "c", "image": "busybox:1", "command": ["sh", "-c", "echo sold >/v/receipt"], "volumeMounts": [{"name": "v", "mountPath": "/v"}]}]}}'
            kubectl wait pod/writer --for=jsonpath={.status.phase}=Succeeded --timeout=2m
            kubectl delete pod writer
            k3s backup save --backup-target peers
            """.formatted(failed));

        site.lab.powerOff("h3");
        site.lab.powerOn("h4");
        site.servers.set(2, "h4");
        time("from the failure to three voters, with replace-server-after " + UnattendedSite.REPLACE_AFTER, () -> {
            site.await("h1", "etcdctl member list | grep -c , ; etcdctl member list | grep -c 'true$'", "4\n1\n");
            site.await("h1", "etcdctl member list | grep -v %s | grep -c 'started.*false$'".formatted(failed), "3");
        });

        site.await("h4", "k3s status", "k3s backup restore --node " + failed);
        assertThat(hosts.root("h4", "k3s site get site-name")).contains("shop-17");
        site.await("h4", "k3s status -o json | grep -c -e NodeNotReady -e ServerUnreachable", "0");
        site.run("k3s site set backup-restore-replaced=true");
        site.await("h1", "kubectl get pv -o yaml | grep -c 'selected-node: " + failed + "'", "0");
        site.awaitHealthy();
        assertThat(site.servers.stream()
                        .map(host -> site.attempt(host, "cat /var/lib/rancher/k3s/storage/*/receipt")
                                .out()))
                .contains("sold\n");

        assertThat(site.failuresDuring(() -> {
                    site.lab.powerOn("h3");
                    site.await("h3", "systemctl status k3s", "takes the place of a server that fails");
                }))
                .isEmpty();
        System.out.println(hosts.journal("h3"));
        assertThat(hosts.root("h3", "cat /var/lib/rancher/k3s/storage/*/receipt"))
                .isEqualTo("sold\n");
        assertThat(site.run("kubectl get nodes")).doesNotContain(failed);
        site.awaitHealthy();
    }
}
