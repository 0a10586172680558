package io.kvorum.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerJson;
import io.kvorum.snapshots.SnapshotMessages.Request;
import io.kvorum.snapshots.SnapshotMessages.RestoreRequest;
import io.kvorum.snapshots.SnapshotMessages.RestoreResult;
import io.kvorum.snapshots.SnapshotMessages.Result;
import io.kvorum.snapshots.SnapshotMessages.S3;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class SnapshotMessagesTest {

    @Test
    void requestsOmitWhatTheServerDecides() {
        assertWireForm(
                new Request("list", "", new S3(null, Map.of()), List.of(), null, null),
                "{'operation':'list','s3':{'options':{}}}");
        assertWireForm(
                new Request("save", "/d", new S3(false, Map.of("bucket", "b")), List.of("n"), false, 0),
                "{'operation':'save','dir':'/d','s3':{'enabled':false,'options':{'bucket':'b'}},'name':['n'],'compress':false,'retention':0}");
        assertWireForm(
                new RestoreRequest("restore-namespace", "/f", "n", false),
                "{'operation':'restore-namespace','file':'/f','namespace':'n','dryRun':false}");
    }

    @Test
    void responsesKeepTheirEmptyLists() {
        assertWireForm(new Result(List.of(), List.of(), "", "", ""), "{'created':[],'deleted':[]}");
        assertWireForm(
                new Result(List.of("a"), List.of("b"), "/a", "w", "f"),
                "{'created':['a'],'deleted':['b'],'file':'/a','warning':'w','bucketFailure':'f'}");
        assertWireForm(
                new RestoreResult(List.of("a"), List.of(), List.of()), "{'created':['a'],'present':[],'failed':[]}");
        assertWireForm(new SnapshotClient.Progress("writing", 0), "{'step':'writing','done':0}");
    }

    @Test
    void requestOfK3sIsAccepted() {
        byte[] json = "{\"operation\":\"save\",\"name\":null,\"dir\":null,\"s3\":{\"timeout\":\"5m\"}}".getBytes(UTF_8);

        assertThat(ServerJson.read(json, Request.class))
                .isEqualTo(new Request("save", "", new S3(null, Map.of()), List.of(), null, null));
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
        assertThat(ServerJson.read(expected, message.getClass())).isEqualTo(message);
    }
}
