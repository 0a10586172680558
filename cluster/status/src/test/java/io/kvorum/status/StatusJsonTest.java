package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Pins the JSON that scripts, and nodes and commands of the previous release, send and expect. */
class StatusJsonTest {
    private static final String FULL = """
            {"time":"2026-01-02T03:04:05Z","reportedBy":"a","health":"degraded","problems":["m"],\
            "problemDetails":[{"kind":"k","object":"o","severity":"critical","message":"m","action":"x"}],\
            "quorum":{"present":true,"leader":"a","voters":3,"reachableVoters":2,"toleratedFailures":0},\
            "servers":[{"name":"a","address":"10.0.0.1","role":"leader","reachable":true,"version":"v","lagEntries":0,\
            "tasks":[{"name":"t","state":"hung","message":"h"}]},\
            {"name":"b","address":"","role":"follower","reachable":false,"version":null,"lagEntries":null,"tasks":null}],\
            "nodes":[{"name":"a","ready":true,"roles":"r","version":"v"}],"datastore":{"kind":"etcd","sizeBytes":1,"quotaBytes":2},\
            "snapshots":{"local":"2026-01-02T03:00:00Z","s3":null,\
            "restoreTest":{"time":"2026-01-02T03:01:00Z","snapshot":"s","passed":false,"skipped":true,"message":"n"}},\
            "nextExpiry":{"name":"c","expires":"2027-01-02T03:04:05Z"},"workloads":{"total":2,"available":1},\
            "site":"shop","virtualIps":[{"address":"10.0.0.100","holders":["a"]}],\
            "advice":[{"kind":"k","object":"","severity":"advice","message":"m","action":"x"}],"acknowledged":[],\
            "backups":{"targets":[{"name":"peers","saved":"2026-01-02T03:00:00Z","tested":null}],\
            "volumes":[{"claim":"n/c","name":"v","node":"a","time":null,"consistency":null}]},\
            "volumes":[{"name":"v","claim":"","sizeBytes":3,"state":"Healthy","message":"",\
            "copies":[{"node":"a","owner":true,"current":true,"activity":"i","percent":0}]}]}""";

    private static final String EMPTY = """
            {"time":"2026-01-02T03:04:05Z","reportedBy":"a","health":"unavailable","problems":[],"problemDetails":[],\
            "quorum":{"present":false,"leader":null,"voters":0,"reachableVoters":0,"toleratedFailures":0},"servers":[],"nodes":[],\
            "datastore":{"kind":"SQLite","sizeBytes":null,"quotaBytes":null},"snapshots":{"local":null,"s3":null,"restoreTest":null},\
            "nextExpiry":null,"workloads":null,"site":"","virtualIps":[],"advice":[],"acknowledged":[],"backups":null,"volumes":[]}""";

    private static final String EMPTY_REPORT = """
            {"name":"a","version":"","leader":false,"connected":false,"appliedIndex":null,"sizeBytes":null,"problem":null,\
            "cluster":"","unsupportedSettings":"","localSnapshotOverdue":false,"s3SnapshotOverdue":false,\
            "snapshots":{"local":null,"s3":null,"restoreTest":null},"nextExpiry":null,"tasks":[],"waitingPods":{},\
            "host":{"time":"2026-05-01T12:00:00Z","problems":[],"flags":{},"virtualIps":{}}}""";

    @Test
    void statusKeepsItsFieldsAndTheirOrder() {
        assertThat(rewritten(FULL)).isEqualTo(FULL);
        assertThat(rewritten(EMPTY)).isEqualTo(EMPTY);
    }

    @Test
    void timesHaveWholeSeconds() {
        assertThat(rewritten(FULL.replace(":05Z", ":05.123Z"))).isEqualTo(FULL);
    }

    @Test
    void statusOfAnotherReleaseIsRead() {
        assertThat(rewritten(EMPTY.replaceFirst("\"workloads.*\"acknowledged\":\\[],", "")))
                .isEqualTo(EMPTY);
        assertThat(json(rewritten(EMPTY.replace("volumes", "future"))).has("future"))
                .isTrue();
        assertThat(rewritten(FULL.replace("critical", "future"))).isEqualTo(FULL.replace("critical", "warning"));
        assertThat(rewritten(FULL.replaceFirst("severity", "future"))).isEqualTo(FULL.replace("critical", "warning"));
    }

    @Test
    void reportKeepsItsFieldsAndToleratesMissingOnes() {
        assertThat(ServerReport.of(json("{\"name\":\"a\",\"future\":1,\"host\":{\"time\":\"2026-05-01T12:00:00Z\"}}"))
                        .json())
                .hasToString(EMPTY_REPORT);
    }

    private static String rewritten(String status) {
        return StatusJson.write(StatusJson.read(json(status))).toString();
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
