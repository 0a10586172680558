package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kinds.Samples;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

final class JsonPathTest {
    private static final ObjectNode OBJECT = Samples.json("{'spec':{'a.b':1,'list':[{'n':'x','v':1},{'n':'y','v':2}]},"
            + "'status':{'conditions':[{'type':'Ready','status':'True'},{'type':'Other','status':'False'}]}}");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                ".spec.list[0].n|[\"x\"]",
                ".spec.list[-1].v|[2]",
                ".spec.list[*].v|[1, 2]",
                ".spec['a.b']|[1]",
                ".spec.a\\.b|[1]",
                ".status.conditions[?(@.type==\"Ready\")].status|[\"True\"]",
                ".status.conditions[?(@.type=='Nothing')].status|[]",
                ".spec.missing.deeper|[]",
                ".spec.list[0:1].n|[\"x\"]",
                ".spec.list[-1:].v|[2]",
                ".spec.list[1,0].v|[2, 1]",
                ".spec..v|[1, 2]",
                ".spec.list[?(@.v>1)].v|[2]",
                ".spec.list[?(@.n != 'y')].v|[1]",
                ".spec.list[?(@.n)].v|[1, 2]",
                ".spec.list[99999999999].n|[]"
            })
    void pathSelectsItsValues(String path, String values) {
        assertThat(JsonPath.parse(path).in(OBJECT)).hasToString(values);
    }

    @Test
    void longNameIsParsedLikeAShortName() {
        String name = "a".repeat(100_000);

        assertThat(JsonPath.parse("." + name).steps()).containsExactly(new JsonPath.Step.Field(name));
    }
}
