package io.kvorum.cel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The figures are upstream's for the same schemas and rules. */
final class CostEstimatorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'type':'array','items':{'type':'number'}|self.all(x, true)|4718591",
                "'type':'array','maxItems':10,'items':{'type':'number'}|self.all(x, true)|32",
                "'type':'array','maxItems':10,'items':{'type':'number'}|self.all(x, self.all(y, true))|352",
                "'type':'array','items':{'type':'boolean'}|self.all(x, true)|1887437",
                "'type':'object','additionalProperties':{'type':'string'}|self.all(x, true)|1179647",
                "'type':'object','additionalProperties':{'type':'string'}|self.all(x, x.contains(self[x]))|2752507",
                "'type':'object','additionalProperties':{'type':'number'}|has(self.x)|0",
                "'type':'string'|self.contains('test')|314574",
                "'type':'string','maxLength':10|self.contains('test')|5",
                "'type':'string','maxLength':50|self.matches('x')|22",
                "'type':'string','maxLength':4|size(self + 'hello') > size('hello')|7",
                "'type':'string'|self.startsWith('test')|2",
                "'type':'string'|isURL(self)|2",
                "'type':'array','items':{'type':'string'}|self[1] == self[1]|314577",
            })
    void estimatedRuleCostMatchesUpstream(String schema, String rule, double cost) throws Exception {
        JsonNode tree = JsonMapper.shared().readTree("{%s}".formatted(schema).replace('\'', '"'));
        ValueType self = ValueType.of("self", tree, false).orElseThrow();

        Expression expression = Expressions.compile(rule, Scope.EMPTY.with("self", self), ValueType.BOOLEAN);

        assertThat(expression.highestCost(Map.of("self", tree))).isEqualTo(cost);
    }
}
