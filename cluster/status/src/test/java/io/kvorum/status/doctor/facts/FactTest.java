package io.kvorum.status.doctor.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class FactTest {
    @Test
    void onlyTheReasonOfAFailureIsSentToOtherNodes() {
        String json = JsonMapper.shared().writeValueAsString(Fact.failed(new IOException("no disk")));

        assertThat(json).isEqualTo("{\"value\":null,\"reason\":\"no disk\"}");
        assertThat((Fact<?>) JsonMapper.shared().readValue(json, Fact.class)).isEqualTo(Fact.unknown("no disk"));
    }
}
