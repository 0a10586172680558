package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The host that fails is also a server, so the failover includes the datastore's. The site has only IPv6. */
@Tag("volumes")
class VolumesOnServersTest {
    @RegisterExtension
    final Lab lab = new Lab("vols", "10.89.158", 3).withNetwork(NetworkShape.IPV6);

    @ParameterizedTest
    @ValueSource(strings = {"--witness", "--disable-agent"})
    void theDatabaseSurvivesItsServer(String third) {
        var site = new GuestSite(lab);
        String server = "server " + GuestSite.SERVER_FLAGS
                + String.join(" ", lab.network().flags()) + " ";
        site.server = "h2";
        site.add("h2", server + "--cluster-init");
        site.awaitNodes();
        site.start("h1", (server + third + " --server " + lab.url("h2")).split(" "));
        site.add("h3", server + "--server " + lab.url("h2"));
        site.awaitNodes();
        site.deployDatabase("replicated");
        try (var ledger = new Ledger(site, "h2", "h3")) {
            ledger.awaitCommit("h2", "h3");
            site.awaitHealthy();
            String owner = site.owner();
            site.server = site.peer();

            lab.powerOff(owner);

            ledger.awaitCommit(site.server);
            assertThat(ledger.missing()).isEmpty();
        }
    }
}
