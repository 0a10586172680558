package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** h1 runs only etcd, and h2 only the control plane. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServerRolesTest {
    @RegisterExtension
    private static final Lab lab = new Lab("shpr", "10.95.22", 3);

    private static final EchoPods site = new EchoPods(lab);

    @BeforeAll
    static void start() {
        site.cluster.addFlag("--secrets-encryption");
        site.cluster.start(
                "h1",
                List.of(
                        "--cluster-init",
                        "--disable-apiserver",
                        "--disable-controller-manager",
                        "--disable-scheduler"));
        site.await("h1", "kubectl get node h1");
        site.configure("h2", "disable-etcd: true\nbackup-target: /var/lib/usb\nbackup-schedule-cron: '@yearly'");
        site.on("h2", "mkdir /var/lib/usb; mount -t tmpfs usb /var/lib/usb");
        site.cluster.join("h2", "h1");
        site.cluster.awaitReady("h2");
        site.server = "h2";
        site.await("h2", "k3s backup confirm-token --token " + site.cluster.token("h1"));
    }

    @Test
    @Order(1)
    void eachServerHasOnlyItsRole() {
        site.deploy("h1", "h2");
        site.awaitConnected("h1", "h2");

        assertThat(site.run("kubectl get nodes"))
                .containsPattern("h1 +Ready +etcd ")
                .containsPattern("h2 +Ready +control-plane ");
        assertThat(site.field("endpointslice kubernetes", ".endpoints[*].addresses[*]"))
                .containsExactly(lab.address("h2"));
        assertThat(site.failure("kubectl --server " + lab.url("h1") + " get --raw /readyz"))
                .contains("apiserver disabled");
        assertThat(site.on("h1", "etcdctl member list")).hasLineCount(1);
        assertThat(lab.path("h2", EchoPods.DATA + "/server/db/etcd")).doesNotExist();
        assertThat(site.log("h1")).doesNotContain("controllers started", "scheduler started");
        for (String host : List.of("h1", "h2")) {
            assertThat(site.await(host, "k3s status"))
                    .containsPattern("h1 .* leader")
                    .containsPattern("h2 .* control-plane");
        }
    }

    @Test
    @Order(2)
    @Tag("shapes")
    void keyRotationsAndBackupsCoverTheServerWithoutAMember() {
        site.run("kubectl create secret generic till --from-literal=pin=1234");
        site.on("h1", "k3s secrets-encrypt rotate-keys");

        assertThat(site.field("secret till", ".data.pin")).containsExactly("MTIzNA==");
        site.awaitOutput("k3s secrets-encrypt status", "All hashes match");
        assertThat(site.run("k3s backup save; k3s backup verify")).contains("is intact");
        assertThat(site.attempt("h2", "k3s doctor").out())
                .contains("all servers have the same cluster-wide flags", "every etcd member has a Node");
    }

    @Test
    @Order(3)
    @Tag("shapes")
    void anotherServerIsElectedWhenTheControlPlaneFails() {
        site.cluster.join("h3", "h2");
        site.cluster.awaitReady("h3");
        site.cluster.kill("h2", "STOP");
        site.server = "h3";

        site.await("h3", "kubectl cordon h2; kubectl create deployment later --image=busybox:1 -- sleep 9999");
        site.await("h3", "kubectl rollout status deployment/later --timeout=20s");
        site.cluster.kill("h2", "CONT");

        Await.until(
                "the end of h2's terms", EchoPods.LIMIT, () -> site.log("h2").contains("no longer the leader"));
        assertThat(site.run("kubectl get pods -l app=later -o name")).hasLineCount(1);
    }

    @Test
    @Order(4)
    @Tag("shapes")
    void aMemberKeepsItsMembershipUntilTheAdministratorCompletesTheChange() {
        site.configure("h3", "disable-etcd: true");
        site.cluster.stop("h3");
        site.cluster.startAgain("h3");
        site.cluster.awaitReady("h3");
        assertThat(site.cluster.voters("h1")).isEqualTo(2);
        assertThat(site.attempt("h3", "k3s doctor").out()).contains("etcd.k3s.cattle.io/remove=true");

        site.await("h1", "kubectl annotate --overwrite node h3 etcd.k3s.cattle.io/remove=true");
        Await.until("the exit of the removed server", EchoPods.LIMIT, () -> !site.cluster.isRunning("h3"));
        site.run("rm -r " + EchoPods.DATA + "/server/db/etcd");
        site.cluster.startAgain("h3");

        site.await("h3", "kubectl get node h3 | grep ' control-plane '");
        assertThat(site.cluster.voters("h1")).isEqualTo(1);
    }
}
