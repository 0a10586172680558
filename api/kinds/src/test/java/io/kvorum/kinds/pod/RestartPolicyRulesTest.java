package io.kvorum.kinds.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

final class RestartPolicyRulesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static List<String> problems(String container) {
        ValidationErrors problems = new ValidationErrors();
        RestartPolicyRules.check(
                Field.of(JSON.readTree(container.replace('\'', '"')), ValidationPath.of("container"), problems));
        return problems.causes().stream().map(Cause::message).toList();
    }

    @Test
    void containerCanRestartOnSelectedExitCodes() {
        assertThat(problems("""
            {'restartPolicy':'Never','restartPolicyRules':
             [{'action':'Restart','exitCodes':{'operator':'In','values':[42]}}]}""")).isEmpty();
        assertThat(problems("{'restartPolicy':'OnFailure'}")).isEmpty();
        assertThat(problems("{}")).isEmpty();
    }

    @Test
    void restartRulesNeedAPolicyForAllOtherExitCodes() {
        assertThat(problems("""
            {'restartPolicyRules':[{'action':'Restart','exitCodes':{'operator':'In','values':[42]}}]}""")).containsExactly("Required value: must be set where `restartPolicyRules` is");
    }

    @Test
    void restartsOfOtherKindsAreRejected() {
        assertThat(problems("{'restartPolicy':'Sometimes'}"))
                .containsExactly(
                        "Unsupported value: \"Sometimes\": supported values: \"Always\", \"Never\", \"OnFailure\"");
        assertThat(problems("""
            {'restartPolicy':'Never','restartPolicyRules':
             [{'action':'Stop','exitCodes':{'operator':'Is'}},{'action':'Restart'}]}"""))
                .containsExactly(
                        "Unsupported value: \"Stop\": supported values: \"Restart\"",
                        "Unsupported value: \"Is\": supported values: \"In\", \"NotIn\"",
                        "Required value");
    }
}
