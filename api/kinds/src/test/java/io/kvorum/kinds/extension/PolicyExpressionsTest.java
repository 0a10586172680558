package io.kvorum.kinds.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.cel.LazyValues;
import io.kvorum.cel.ValueType;
import io.kvorum.kinds.Samples;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class PolicyExpressionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "namespaceObject.metadata.uid == 'a'",
                "[1, 'a'].size() == 2",
                "'ab'.reverse() == 'ba'",
                "variables.one == 1.0"
            })
    void storedExpressionIsEvaluatedEvenIfNewPoliciesMayNotUseIt(String expression) throws EvaluationFailed {
        ObjectNode policy = Samples.json("{'spec':{'variables':[{'name':'one','expression':'1'}]}}");
        policy.withObjectProperty("spec").putArray("validations").addObject().put("expression", expression);
        Map<String, Object> values = Map.of(
                "namespaceObject",
                ValueType.ANY.read(Samples.json("{'metadata':{'uid':'a'}}")),
                "variables",
                new LazyValues(_ -> 1L));
        ValidationErrors problems = new ValidationErrors();

        PolicyExpressions compiled = PolicyExpressions.of(policy, problems);

        assertThat(problems.causes())
                .extracting(cause -> cause.field())
                .containsExactly("spec.validations[0].expression");
        assertThat(compiled.validations().getFirst().test().isTrue(values, CostBudget.ofRequest()))
                .isTrue();
    }
}
