package io.kvorum.jraft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerNameTest {
    private static final MemberId ID = new MemberId(7);

    @ParameterizedTest
    @ValueSource(strings = {"shop_1", "a_b_c", "till.shop_1.example", "node-1"})
    void hostnameWithUnderscoresIsPreserved(String host) {
        InetSocketAddress address = InetSocketAddress.createUnresolved(host, 2380);

        assertThat(PeerName.address(PeerName.of(ID, address))).isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.2", "fd00:0:0:0:0:0:0:2", "::1", "1:2:3:4:5:6:7:8", "0:0:0:0:0:0:0:1"})
    void ipAddressIsPreserved(String host) {
        InetSocketAddress address = new InetSocketAddress(host, 2380);

        assertThat(PeerName.address(PeerName.of(ID, address))).isEqualTo(address);
    }
}
