package io.kvorum.kinds.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kinds.builtin.BuiltInKinds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class PolicyTypeCheckTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "deployments|object.spec.replicas <= 5 && object.metadata.labels['a'] == 'b'|",
                "deployments|object.spec.template.spec.containers.all(c, has(c.resources.limits) && c.image != '')|",
                "deployments|object.spec.replcas <= 5|apps/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'replcas'",
                "deployments|object.spec.replicas == 'a'|apps/v1, Kind=Deployment: ERROR: <input>:1:22: found no matching overload",
                "*|object.spec.replcas <= 5|",
                "deployments|object.spc.size() > 5|apps/v1, Kind=Deployment: ERROR: <input>:1:7: undefined field 'spc'",
                "deployments|object.spc > 5|apps/v1, Kind=Deployment: ERROR: <input>:1:7: undefined field 'spc'",
                "deployments|object.spec.spc.size() > 5|apps/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'spc'",
            })
    void warnsOnlyIfNoMatchedKindAllowsTheExpression(String resource, String expression, String warning) {
        ObjectNode policy = (ObjectNode) JsonMapper.shared().readTree("""
                {"spec":{"matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],"resources":["%s"]}]},
                 "validations":[{"expression":"%s"}]}}""".formatted(resource, expression));

        ObjectNode found = PolicyTypeCheck.of(policy, BuiltInKinds.load());

        if (warning == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found.at("/expressionWarnings/0/fieldRef").asString())
                    .isEqualTo("spec.validations[0].expression");
            assertThat(found.at("/expressionWarnings/0/warning").asString()).startsWith(warning);
        }
    }
}
