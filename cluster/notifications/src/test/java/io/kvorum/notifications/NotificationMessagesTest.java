package io.kvorum.notifications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerJson;
import io.kvorum.notifications.NotificationService.TestReport;
import io.kvorum.notifications.NotificationService.TestResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class NotificationMessagesTest {

    @Test
    void deliveredTestHasNoErrorField() {
        assertWireForm(
                new TestReport("s", List.of(new TestResult("a", ""), new TestResult("b", "e"))),
                "{'site':'s','receivers':[{'name':'a'},{'name':'b','error':'e'}]}");
    }

    @Test
    void peerStateKeepsItsFields() {
        assertWireForm(
                new PeerState("a", "r", true, Map.of("x", new PeerState.ReceiverState(true, false, Outbox.EMPTY))),
                "{'server':'a','runId':'r','isStarting':true,'receivers':{'x':{'isSender':true,'isFailing':false,"
                        + "'outbox':{'lastId':'0-','open':[],'pending':[],'finished':[]}}}}");
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
        assertThat(ServerJson.read(expected, message.getClass())).isEqualTo(message);
    }
}
