package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class IpNetworkTest {
    private static final IpNetwork PODS = IpNetwork.parse("10.42.0.0/16");

    @Test
    void networkIsSplitIntoEqualSubnets() {
        assertThat(PODS.subnets(24)).isEqualTo(256);
        assertThat(PODS.subnet(0, 24)).hasToString("10.42.0.0/24");
        assertThat(PODS.subnet(255, 24)).hasToString("10.42.255.0/24");
        assertThat(IpNetwork.parse("fd00:42::/56").subnet(3, 64)).hasToString("fd00:42:0:3::/64");
        assertThat(IpNetwork.parse("fd00:42::/32").subnets(64)).isEqualTo(65_536);
        assertThat(PODS.subnets(8)).isEqualTo(1);
    }

    @Test
    void addressesAreIndexedFromTheNetworkAddress() {
        assertThat(IpNetwork.parse("10.43.7.9/16").addressAt(10)).isEqualTo("10.43.0.10");
        assertThat(IpNetwork.parse("10.43.0.0/16").addressAt(256)).isEqualTo("10.43.1.0");
    }

    @Test
    void networkContainsAddressesWithItsPrefix() {
        assertThat(PODS.contains(IpNetwork.address("10.42.255.255").orElseThrow()))
                .isTrue();
        assertThat(PODS.contains(IpNetwork.address("10.43.0.1").orElseThrow())).isFalse();
        assertThat(PODS.contains(IpNetwork.address("::a2a:1").orElseThrow())).isFalse();
        assertThat(PODS.contains(PODS)).isTrue();
        assertThat(PODS.holdsPart(PODS)).isFalse();
    }

    @Test
    void invalidCidrIsRejected() {
        for (String text : new String[] {"10.42.0.0", "10.42.0.0/33", "pods/16", "10.42.0/16", "/16", ""}) {
            assertThatThrownBy(() -> IpNetwork.parse(text)).hasMessageContaining("expected a network such as");
        }
    }
}
