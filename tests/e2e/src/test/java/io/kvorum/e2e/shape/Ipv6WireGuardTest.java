package io.kvorum.e2e.shape;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("shapes")
class Ipv6WireGuardTest extends PodNetworkChecks {
    @RegisterExtension
    private static final Lab hosts = new Lab("shp3", "10.95.13", 3).withNetwork(NetworkShape.IPV6_WIREGUARD);

    Ipv6WireGuardTest() {
        super(hosts);
    }
}
