package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GoTemplateTest {
    private static final Map<String, Object> DATA =
            Map.of("Count", 2, "Echo", (GoTemplate.Fields) name -> name.equals("none") ? null : name);

    @Test
    void literalsHaveTheirGoValues() {
        String text =
                "{{ \"a\\t\\u00e9\\\\u0041\\\"\" }} {{ eq .Count 2 }} {{ not false }} {{ 1.5 }} {{ `\\n` | twice }}";

        assertThat(GoTemplate.render(text, DATA, "", Map.of("twice", value -> value + "" + value)))
                .isEqualTo("a\té\\u0041\" true true 1.5 \\n\\n");
    }

    @Test
    void valuesAreSelectedByFieldOrIndex() {
        assertThat(GoTemplate.renderValues(
                        "{{.Count}} {{- .Echo.a }} {{ index .Echo \"b/c\" }}{{ index .Echo 1 }}", DATA))
                .isEqualTo("2a b/c1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{ .Echo }}",
                "{{ .Echo.none }}",
                "{{ .Count.a }}",
                "{{ .Count",
                "{{ range .Echo }}{{ end }}",
                "{{ if }}{{ end }}",
                "{{ template \"base\" }}",
                "{{ index ( ( }}",
                "{{ \"\\q\" }}"
            })
    void otherActionsAreRejectedWhereOnlyValuesAreAllowed(String text) {
        assertThatThrownBy(() -> GoTemplate.renderValues(text, DATA)).isInstanceOf(IllegalArgumentException.class);
    }
}
