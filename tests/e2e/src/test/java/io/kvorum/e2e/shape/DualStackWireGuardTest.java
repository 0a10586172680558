package io.kvorum.e2e.shape;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.extension.RegisterExtension;

class DualStackWireGuardTest extends PodNetworkChecks {
    @RegisterExtension
    private static final Lab hosts = new Lab("shp0", "10.95.10", 3).withNetwork(NetworkShape.DUAL_WIREGUARD);

    DualStackWireGuardTest() {
        super(hosts);
    }
}
