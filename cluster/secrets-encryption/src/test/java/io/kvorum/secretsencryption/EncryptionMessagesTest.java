package io.kvorum.secretsencryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class EncryptionMessagesTest {

    @Test
    void changesOmitTheFieldsOfOtherChanges() {
        assertWireForm(new EncryptionEndpoint.Change("", false, null, null), "{'enable':false}");
        assertWireForm(
                new EncryptionEndpoint.Change("rotate", null, false, true),
                "{'stage':'rotate','force':false,'skip':true}");
    }

    @Test
    void statusHasK3sFields() {
        assertWireForm(
                new EncryptionStatus(null, "", "start", "a", true, true, "", List.of()),
                "{'stage':'start','activekey':'a','enable':true,'hashmatch':true,'inactivekeys':[]}");
        assertWireForm(
                new EncryptionStatus(Map.of("f", "k"), "only decrypts", "start", "", false, false, "e", List.of("b")),
                "{'providerkeys':{'f':'k'},'providerconfig':'only decrypts','stage':'start','activekey':'','enable':false,"
                        + "'hashmatch':false,'hasherror':'e','inactivekeys':['b']}");
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
    }
}
