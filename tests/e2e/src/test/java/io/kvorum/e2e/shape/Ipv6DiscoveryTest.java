package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("shapes")
class Ipv6DiscoveryTest {
    private static final List<String> HOSTS = List.of("h1", "h2");

    @RegisterExtension
    private final Lab lab = new Lab("shpd", "10.95.24", 2).withNetwork(NetworkShape.IPV6);

    private final ScriptedCluster site = new ScriptedCluster(lab);

    @Test
    void serversFindEachOtherAfterAllAddressesHaveChanged() {
        site.cluster.form(HOSTS);
        HOSTS.forEach(lab::powerOff);
        for (String host : HOSTS) {
            lab.powerOn(host);
            site.on(
                    host,
                    "ip address add %1$s0/64 dev eth0 nodad; ip address delete %1$s/64 dev eth0"
                            .formatted(lab.address(host)));
            site.cluster.startAgain(host);
        }

        site.await("h1", "kubectl label --overwrite namespace default moved=yes");
        HOSTS.forEach(host -> site.awaitOutput("etcdctl member list", "[" + lab.address(host) + "0]:2380"));
        assertThat(site.await("h2", "k3s status | grep ' of '")).contains("2 of 2");
    }
}
