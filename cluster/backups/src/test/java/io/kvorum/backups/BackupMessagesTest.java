package io.kvorum.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.http.client.ServerJson;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class BackupMessagesTest {

    @Test
    void requestsOmitWhatTheServerDecides() {
        assertWireForm(
                new BackupRequest("prune", "", "", true, null, null),
                "{'operation':'prune','name':'','target':'','dryRun':true}");
        assertWireForm(
                new BackupRequest(
                        "restore", "b", "peers", false, 0, new RestoreOrder("b", List.of("a/b"), "", "", "", true)),
                "{'operation':'restore','name':'b','target':'peers','dryRun':false,'retention':0,"
                        + "'order':{'backup':'b','claims':['a/b'],'node':'','toNode':'','toClaim':'','replace':true}}");
    }

    @Test
    void dryRunMayBeMissing() {
        assertThat(ServerJson.read("{\"operation\":\"list\"}".getBytes(UTF_8), BackupRequest.class))
                .isEqualTo(new BackupRequest("list", "", "", false, null, null));
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
        assertThat(ServerJson.read(expected, message.getClass())).isEqualTo(message);
    }
}
