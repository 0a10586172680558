package io.kvorum.e2e.shape;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.NetworkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("shapes")
class DualStackTest extends PodNetworkChecks {
    @RegisterExtension
    private static final Lab hosts = new Lab("shp1", "10.95.11", 3).withNetwork(NetworkShape.DUAL);

    DualStackTest() {
        super(hosts);
    }
}
