package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two servers and the witness h3, which has none of their flags. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WitnessTest {
    private static final List<String> SERVERS = List.of("h1", "h2");

    @RegisterExtension
    private static final Lab lab = new Lab("shpw", "10.95.23", 3);

    private static final ScriptedCluster site = new ScriptedCluster(lab);

    @BeforeAll
    static void start() {
        List.of(
                        "--disable-agent",
                        "--secrets-encryption",
                        "--agent-token=agents",
                        "--virtual-ip=" + lab.subnet() + ".100")
                .forEach(site.cluster::addFlag);
        site.cluster.begin("h1");
        site.await("h1", "kubectl get --raw /readyz");
        site.cluster.join("h2", "h1");
        site.await("h2", "kubectl get --raw /readyz");
        startWitness();
    }

    private static void startWitness() {
        site.start("h3", "server", "--witness", "--server", lab.url("h1"), "--token", site.cluster.token("h1"));
        site.await("h3", "k3s status | grep 'h3 .* witness'");
    }

    @Test
    @Order(1)
    void statusAndDoctorCoverTheWitness() {
        assertThat(site.await("h1", "k3s status")).contains("3 of 3", "tolerates 1 more");
        for (String host : List.of("h1", "h3")) {
            assertThat(site.attempt(host, "k3s doctor").out())
                    .contains(
                            "voting members is odd: 3",
                            "every etcd member has a Node",
                            "the same cluster-wide flags",
                            "all servers' certificates have")
                    .doesNotContain("h3 has no snapshot");
        }
        assertThat(site.failure("kubectl --server " + lab.url("h3") + " get --raw /readyz"))
                .contains("is a witness");
        assertThat(site.on("h3", "ps -eo comm; ip address")).doesNotContain("containerd", ".100");
    }

    @Test
    @Order(2)
    void theWitnessBringsALaggingServerUpToDateAndHandsOver() {
        lab.cut("h2");
        site.await(
                "h1",
                "for i in $(seq 10); do kubectl create configmap sale-$i --dry-run=client -o json; done | kubectl apply -f -");
        lab.cut("h1");
        lab.heal("h2");

        site.await("h2", "k3s status | grep 'h2 .* leader'");

        assertThat(site.await("h2", "kubectl get configmaps -o name | grep -c sale-"))
                .isEqualTo("10");
        site.await("h2", "kubectl create namespace later || true; kubectl get serviceaccount default -n later");
        lab.heal("h1");
        site.await("h1", "k3s status");
    }

    @Test
    @Order(3)
    @Tag("shapes")
    void rotationsCoverTheWitness() {
        site.run("k3s secrets-encrypt rotate-keys; k3s token rotate --token %s --new-token second"
                .formatted(site.cluster.token("h1")));
        assertThat(site.cluster.token("h3")).endsWith("second");
        String certificate = "cat " + ScriptedCluster.DATA + "/server/tls/etcd/peer-server-client.crt";
        String before = site.on("h3", certificate);

        site.cluster.stop("h3");
        site.on("h3", "k3s certificate rotate");
        startWitness();

        assertThat(site.on("h3", certificate)).isNotEqualTo(before);
        site.await("h1", "k3s status");

        String authority = "cat " + ScriptedCluster.DATA + "/server/tls/etcd/peer-ca.crt";
        String oldAuthority = site.on("h3", authority);
        site.run("k3s certificate rotate-ca");
        for (String host : SERVERS) {
            site.cluster.stop(host);
            site.cluster.start(host, List.of());
            site.await(host, "k3s status | grep '3 of 3'");
        }
        site.cluster.stop("h3");
        startWitness();
        assertThat(site.on("h3", authority)).isNotEqualTo(oldAuthority).isEqualTo(site.run(authority));
    }

    @Test
    @Order(4)
    @Tag("shapes")
    void theWitnessAndAServerAreReplaced() {
        site.cluster.stop("h3");
        site.cluster.wipe("h3");
        startWitness();
        site.cluster.stop("h2");
        site.on("h2", "rm -r " + ScriptedCluster.DATA + "/server/db/etcd");
        site.cluster.join("h2", "h1");

        SERVERS.forEach(host -> site.await(host, "k3s status | grep '3 of 3'; kubectl get configmap sale-10"));
    }

    @Test
    @Order(5)
    @Tag("shapes")
    void theWitnessAloneRestoresTheCluster() {
        site.await("h1", "kubectl create secret generic till --from-literal=pin=1234; k3s status");
        SERVERS.forEach(lab::powerOff);
        site.cluster.stop("h3");

        site.on("h3", "k3s server --cluster-reset --secrets-encryption");
        site.cluster.start("h3", List.of());

        assertThat(site.await("h3", "kubectl get secret till -o yaml")).contains("MTIzNA==");
    }
}
