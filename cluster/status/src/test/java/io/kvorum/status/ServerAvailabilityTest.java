package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerAvailabilityTest {
    @ParameterizedTest
    @CsvSource({"'',h1,true", "h2,h1,false", "h2,h2,true", "h2,agent,true"})
    void aServerMayLeaveOnlyIfAMajorityRemains(String unreachable, String node, boolean expected) {
        assertThat(new ServerAvailability(Set.of(unreachable), Set.of("h1", "h2", "h3")).hasQuorumWithout(node))
                .isEqualTo(expected);
    }
}
