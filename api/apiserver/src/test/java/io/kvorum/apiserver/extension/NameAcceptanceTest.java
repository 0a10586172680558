package io.kvorum.apiserver.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kinds.custom.Definition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class NameAcceptanceTest {
    private static Definition definition(String plural, String kind, String created, boolean isAccepted) {
        String text = """
                {"metadata": {"name": "%1$s.example.com", "creationTimestamp": "%3$s"},
                 "spec": {"group": "example.com", "names": {"plural": "%1$s", "kind": "%2$s"},
                          "versions": [{"name": "v1", "served": true, "storage": true}]},
                 "status": {"conditions": [{"type": "NamesAccepted", "status": "%4$s"}]}}
                """.formatted(plural, kind, created, isAccepted ? "True" : "False");
        return new Definition((ObjectNode) JsonMapper.shared().readTree(text));
    }

    private static List<String> rejected(Definition... definitions) {
        Map<String, NameAcceptance> all = NameAcceptance.of(List.of(definitions));
        return all.entrySet().stream()
                .filter(each -> each.getValue().conflict().isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void olderOfTwoNewCrdsGetsTheConflictingKind() {
        assertThat(rejected(
                        definition("gadgets", "Thing", "2026-01-01T00:00:02Z", false),
                        definition("widgets", "Thing", "2026-01-01T00:00:01Z", false)))
                .containsExactly("gadgets.example.com");
    }

    @Test
    void acceptedNamesStayAccepted() {
        assertThat(rejected(
                        definition("gadgets", "Thing", "2026-01-01T00:00:02Z", true),
                        definition("widgets", "Thing", "2026-01-01T00:00:01Z", false)))
                .containsExactly("widgets.example.com");
    }
}
