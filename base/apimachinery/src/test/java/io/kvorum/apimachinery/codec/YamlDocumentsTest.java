package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlDocumentsTest {
    @Test
    void readsSeveralDocumentsAndSkipsEmptyOnes() {
        assertThat(YamlDocuments.read("# nothing\n---\na: 1\n---\n---\n{\"b\": [true, null]}\n"))
                .hasToString("[{\"a\":1}, {\"b\":[true,null]}]");
    }

    @Test
    void octalModesAndUnquotedBooleansAreParsedAsInKubectl() {
        assertThat(YamlDocuments.read("defaultMode: 0644\nzero: 0\nport: 80\nquoted: \"0644\"\n"))
                .hasToString("[{\"defaultMode\":420,\"zero\":0,\"port\":80,\"quoted\":\"0644\"}]");
        assertThat(YamlDocuments.read("[yes, off, 'yes', yesterday]"))
                .hasToString("[[true,false,\"yes\",\"yesterday\"]]");
    }

    @Test
    void invalidEscapeSequenceIsRejected() {
        for (String yaml : List.of("a: \"\\x", "a: \"\\UFFFFFFFF\"")) {
            assertThatThrownBy(() -> YamlDocuments.read(yaml)).hasMessageContaining("invalid escape sequence");
        }
    }

    @Test
    void invalidYamlIsRejectedWithItsPosition() {
        assertThatThrownBy(() -> YamlDocuments.read("a: [1\nb: 2"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"&a {<<: *a}", "&a {<<: [*a]}", "&a {b: &b {<<: *a}, <<: *b}", "&a [*a]"})
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aCollectionThatContainsItselfIsRejected(String yaml) {
        assertThatThrownBy(() -> YamlDocuments.read(yaml)).hasMessageContaining("anchor 'a' value contains itself");
    }

    @Test
    void anAnchorMayBeDefinedAgainInsideItsCollection() {
        assertThat(YamlDocuments.read("&a [&a [1], *a, &b {c: 2}, {<<: *b}]").getFirst())
                .hasToString("[[1],[1],{\"c\":2},{\"c\":2}]");
    }

    @Test
    void settingsKeepTheirScalarsAsTyped() {
        assertThat(YamlDocuments.readSettings("{token: 0123, on: yes, size: 12e4567, none: ~, text: 'null'}"))
                .hasToString(
                        "{\"token\":\"0123\",\"on\":\"yes\",\"size\":\"12e4567\",\"none\":null,\"text\":\"null\"}");
        assertThat(YamlDocuments.readSettings("# nothing").isNull()).isTrue();
    }

    @Test
    void aDuplicateSettingIsRejectedOrReported() {
        List<String> duplicates = new ArrayList<>();

        assertThat(YamlDocuments.readSettings("a: 1\na: 2", duplicates::add)
                        .path("a")
                        .asString())
                .isEqualTo("2");
        assertThat(duplicates).containsExactly("a");
        assertThatThrownBy(() -> YamlDocuments.readSettings("a: 1\na: 2")).hasMessage("found duplicate key a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token: \"hunter2",
                "token: hunter2\n---\na: b",
                "token: &a [hunter2, *a]",
                "a: &a {<<: *a, token: [hunter2, *a]}",
                "{[hunter2]: a}",
                "token: \"hunter2\\UFFFFFFFF\""
            })
    void invalidSettingsAreRejectedWithoutQuotingThem(String yaml) {
        assertThatThrownBy(() -> YamlDocuments.readSettings(yaml))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("hunter2");
    }
}
