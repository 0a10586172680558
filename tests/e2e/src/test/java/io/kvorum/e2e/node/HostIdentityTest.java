package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reinstalls and clones hosts beside a site with a virtual IP. */
class HostIdentityTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String COPY = "this host's disk is a copy";

    @RegisterExtension
    private final Lab lab = new Lab("ident", "10.176.3", 3);

    private final ServerCluster cluster = new ServerCluster(lab);

    @Test
    void secondClusterEarlierHolderOfANameAndCopyOfAServerAreRefused() {
        cluster.addFlag("--virtual-ip=" + lab.subnet() + ".100");
        cluster.form(List.of("h1"));
        Await.until("the virtual IP", LIMIT, () -> lab.hasAddress("h1", lab.subnet() + ".100"));

        firstStartIsRefused();
        serverTakesItsNameFromAnAgent();
        copyOfARunningServerStops();
    }

    private void firstStartIsRefused() {
        cluster.begin("h2");

        cluster.awaitExit("h2", "--server https://%s.100:6443".formatted(lab.subnet()));
    }

    private void serverTakesItsNameFromAnAgent() {
        String request =
                "curl -sk -u node:%s -H 'k3s-Node-Name: h2' -H 'k3s-Node-Password: any' %s/v1-k3s/client-kubelet.crt >/run/h2.pem"
                        .formatted(cluster.token("h1").replaceFirst(".*:", ""), lab.url("h1"));
        String status = "curl -sk -o /dev/null -w '%%{http_code}' --cert /run/h2.pem %s/api".formatted(lab.url("h1"));
        assertThat(sh("h3", request + "; " + status)).isEqualTo("200");

        cluster.join("h2", "h1");
        cluster.awaitReady("h2");

        assertThat(sh("h3", status)).isEqualTo("401");
    }

    private void copyOfARunningServerStops() {
        Await.until("the record of the host", LIMIT, () -> cluster.log("h2").contains("the server is ready"));
        cluster.cloneDisk("h2", "h3");

        cluster.startAgain("h3");

        cluster.awaitExit("h3", COPY);
        Await.until(
                "a write",
                LIMIT,
                () -> cluster.tryKubectl("h2", "label", "node", "h2", "original=true", "--overwrite")
                                .exitCode()
                        == 0);
        lab.cut("h3", "h2");
        assertThat(cluster.command("h3", "k3s", "server").expectFailure()).contains(COPY);
    }

    private String sh(String host, String script) {
        return lab.exec(host, LIMIT, "sh", "-ec", script).expectSuccess();
    }
}
