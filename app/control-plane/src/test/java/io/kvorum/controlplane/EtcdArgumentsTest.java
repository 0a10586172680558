package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdArgumentsTest {
    @ParameterizedTest
    @CsvSource({"200, 66", "500, 166", "5000, 166"})
    void theDefaultHeartbeatFitsTheElectionTimeout(String election, long heartbeatMillis) {
        var arguments = new EtcdArguments(Map.of("election-timeout", election));

        assertThat(arguments.timings().heartbeat()).hasMillis(heartbeatMillis);
    }
}
