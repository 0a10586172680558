package io.kvorum.status.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.LocalCall;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ProblemScannerTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void floodOfEventsInOneNamespaceDoesNotHideOtherNamespaces() throws IOException {
        var api = new FakeApi();
        String flood = String.join(",", Collections.nCopies(1000, event("shop", NOW)));
        api.items.put(
                "events",
                String.join(",", event("bank", NOW.minusSeconds(600)), flood, event("web", NOW.minusSeconds(900))));

        JsonNode result = new ProblemScanner(LocalCall.to(api, List.of()), () -> NOW).scan(ListedResource.EVENTS);

        assertThat(result.path("total").asInt()).isEqualTo(1002);
        assertThat(result.findValuesAsString("reason"))
                .hasSize(ProblemScanner.MAX_ITEMS)
                .endsWith("shop", "bank", "web");
    }

    private static String event(String namespace, Instant time) {
        return "{'metadata':{'namespace':'%s'},'reason':'%s','lastTimestamp':'%s'}"
                .formatted(namespace, namespace, time)
                .replace('\'', '"');
    }
}
