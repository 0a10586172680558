package io.kvorum.e2e.shape;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("shapes")
class Ipv6OnlyTest extends PodNetworkChecks {
    @RegisterExtension
    private static final Lab hosts = new Lab("shp2", "10.95.12", 3).withNetwork(NetworkShape.IPV6);

    Ipv6OnlyTest() {
        super(hosts);
    }
}
