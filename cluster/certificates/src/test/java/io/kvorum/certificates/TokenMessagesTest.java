package io.kvorum.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerJson;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class TokenMessagesTest {

    @Test
    void onlyAServerMarksARotationAsPassedOn() {
        assertWireForm(new TokenRotation.Request("p", false, false), "{'newToken':'p'}");
        assertWireForm(new TokenRotation.Request("p", true, false), "{'newToken':'p','isPassedOn':true}");
        assertWireForm(new ServerJson.Message(TokenClient.ROTATED), "{'message':'rotated'}");
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
        assertThat(ServerJson.read(expected, message.getClass())).isEqualTo(message);
    }
}
