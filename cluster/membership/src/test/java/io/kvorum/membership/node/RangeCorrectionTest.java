package io.kvorum.membership.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RangeCorrectionTest {
    private static String settings(String podNetwork) {
        return """
                {"ClusterIPRange": {"IP": "%s", "Mask": "//8AAA=="}, "ServiceIPRange": {"IP": "10.43.0.0", "Mask": "//8AAA=="},
                 "ClusterDNS": "10.43.0.10", "ClusterDomain": "cluster.local"}""".formatted(podNetwork);
    }

    @ParameterizedTest
    @CsvSource({
        "NETWORK_RANGE_CONFLICT, 10.42.0.0, 1",
        "NETWORK_RANGE_CONFLICT, 10.99.0.0, 0",
        "CLOCK_SKEW, 10.42.0.0, 0"
    })
    void onlyAnAgentInConflictFollowsOtherRanges(ProblemKind problem, String ofServers, int expected)
            throws IOException {
        List<String> restarts = new ArrayList<>();

        new RangeCorrection(ClusterSettings.parse(settings("10.99.0.0")), () -> settings(ofServers), restarts::add)
                .check(List.of(new NodeProblem(problem, "")));

        assertThat(restarts).hasSize(expected);
    }
}
