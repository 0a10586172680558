package io.kvorum.e2e.shape;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("shapes")
class Ipv6FirstHostGatewayTest extends PodNetworkChecks {
    @RegisterExtension
    private static final Lab hosts = new Lab("shp4", "10.95.14", 3).withNetwork(NetworkShape.IPV6_FIRST_HOST_GW);

    Ipv6FirstHostGatewayTest() {
        super(hosts);
    }
}
