package io.kvorum.apiserver.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class KubeletAddressTest {
    private static Backend of(String address, int port) {
        return KubeletAddress.of(JsonMapper.shared().readTree("""
                {"metadata": {"name": "h1"}, "status": {"addresses": [{"type": "InternalIP", "address": "%s"}],
                 "daemonEndpoints": {"kubeletEndpoint": {"Port": %d}}}}""".formatted(address, port)), "/pods");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 192.0.2.1:10250", "2001:db8::1, [2001:db8::1]:10250", "Till.example, Till.example:10250"})
    void addressesAndDnsNamesAreAccepted(String address, String authority) {
        assertThat(of(address, 0).authority()).isEqualTo(authority);
    }

    @ParameterizedTest
    @CsvSource({"::1]:10250/healthz#, 1", "a/b?, 1", "a@b, 1", "a b, 1", "'', 1", "192.0.2.1, 65536"})
    void anythingElseIsRejected(String address, int port) {
        assertThatThrownBy(() -> of(address, port)).hasMessageContaining("node h1 reports no valid address");
    }
}
