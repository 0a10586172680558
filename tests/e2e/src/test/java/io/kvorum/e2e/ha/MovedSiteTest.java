package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests servers whose IP addresses have changed. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MovedSiteTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);

    @BeforeAll
    static void start() {
        cluster.form(HOSTS);
    }

    private static void moveWhileOff(String host, int to) {
        String from = lab.address(host);
        lab.powerOn(host);
        lab.renumber(host, from, lab.subnet() + "." + to);
        cluster.startAgain(host);
    }

    @Test
    @Order(1)
    void oneServerRecoversWithANewAddress() {
        lab.powerOff("h3");

        moveWhileOff("h3", 33);

        Await.until(
                "the member at its new address",
                SOON,
                () -> cluster.voters("h1") == 3
                        && cluster.etcdctl("h1", "member", "list").contains(lab.subnet() + ".33:2380"),
                () -> cluster.log("h3"));
        Await.until("a Ready node h3", SOON, () -> internalAddress("h1", "h3").equals(lab.subnet() + ".33"));
    }

    private static String internalAddress(String by, String node) {
        return cluster.tryKubectl(
                        by,
                        "get",
                        "node",
                        node,
                        "-o",
                        "jsonpath={.status.addresses[?(@.type==\"InternalIP\")].address}")
                .out();
    }

    @Test
    @Order(2)
    void wholeSiteRecoversWithNewAddresses() {
        cluster.kubectl("h1", "create", "configmap", "moved");
        HOSTS.forEach(lab::powerOff);

        moveWhileOff("h1", 41);
        Await.until(
                "the Service kubernetes without a quorum",
                SOON,
                () -> lab.exec("h1", SOON, "curl", "-ks", "--noproxy", "*", "-m", "2", "https://10.43.0.1/livez")
                                .exitCode()
                        == 0,
                () -> cluster.log("h1"));
        moveWhileOff("h2", 42);
        moveWhileOff("h3", 43);

        cluster.pointAt("h1", lab.subnet() + ".41");
        Await.until(
                "a write at the new addresses",
                SOON,
                () -> cluster.tryKubectl("h1", "label", "configmap", "moved", "here=yes", "--overwrite")
                                .exitCode()
                        == 0,
                () -> cluster.log("h1"));
        for (int host = 1; host <= 3; host++) {
            String address = lab.subnet() + ".4" + host;
            String name = "h" + host;
            Await.until(
                    "the new address of " + name,
                    SOON,
                    () -> internalAddress("h1", name).equals(address));
        }
        assertThat(cluster.voters("h1")).isEqualTo(3);
    }
}
