package io.kvorum.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProxyMetricsAddressTest {
    @Test
    void theDefaultIsLoopback() {
        assertThat(ProxyMetricsAddress.of(Map.of())).contains(new InetSocketAddress("127.0.0.1", 10249));
    }

    @Test
    void thePortIsOptional() {
        assertThat(parse("0.0.0.0")).contains(new InetSocketAddress("0.0.0.0", 10249));
        assertThat(parse("127.0.0.2:9000")).contains(new InetSocketAddress("127.0.0.2", 9000));
        assertThat(parse("::1")).contains(new InetSocketAddress("::1", 10249));
        assertThat(parse("[::1]:9000")).contains(new InetSocketAddress("::1", 9000));
    }

    @Test
    void anEmptyOrInvalidValueDisablesTheListener() {
        assertThat(List.of("", "name", "127.0.0.1:", "127.0.0.1:0", "127.0.0.1:70000"))
                .allSatisfy(value -> assertThat(parse(value)).isEmpty());
    }

    private static Optional<InetSocketAddress> parse(String value) {
        return ProxyMetricsAddress.of(Map.of("metrics-bind-address", value));
    }
}
