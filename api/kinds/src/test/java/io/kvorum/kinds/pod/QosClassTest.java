package io.kvorum.kinds.pod;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class QosClassTest {
    private static final String LIMITS = "'limits':{'cpu':'1','memory':'1Gi'}";

    private static String qosClass(String spec) {
        return QosClass.of(JsonMapper.shared().readTree(spec.formatted(LIMITS).replace('\'', '"')));
    }

    @Test
    void zeroRequestBelowALimitIsBurstable() {
        assertThat(qosClass("{'containers':[{'resources':{%s,'requests':{'cpu':'0','memory':'1Gi'}}}]}"))
                .isEqualTo("Burstable");
    }

    @Test
    void missingRequestDefaultsToTheLimit() {
        assertThat(qosClass("{'containers':[{'resources':{%s}}]}")).isEqualTo("Guaranteed");
    }

    @Test
    void guaranteedRequiresBothLimitsOnEveryContainer() {
        assertThat(qosClass("{'containers':[{'resources':{%s}}],'initContainers':[{}]}"))
                .isEqualTo("Burstable");
        assertThat(qosClass("{'containers':[{'resources':{'limits':{'cpu':'1'}}}]}"))
                .isEqualTo("Burstable");
    }

    @Test
    void emptyPodLevelResourcesOverrideTheContainers() {
        assertThat(qosClass("{'resources':{},'containers':[{'resources':{%s}}]}"))
                .isEqualTo("BestEffort");
    }
}
