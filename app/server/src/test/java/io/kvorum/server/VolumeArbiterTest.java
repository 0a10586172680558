package io.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.certificates.revocation.RevocationClient;
import io.kvorum.pki.NodePasswordHash;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.Transition;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends the requests of hostile and former copies to a real arbiter. The node NAME-1 has the current copy of each volume NAME. */
class VolumeArbiterTest {
    private static final String VOLUMES = "/api/v1/persistentvolumes";
    private static final String FIRST = "1".repeat(16);
    private static final String SECOND = "2".repeat(16);
    private static final long SIZE = 32 << 20;

    @TempDir
    private static Path directory;

    private static RevocationServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RevocationServer(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void staleCopyCannotBecomeTheOwnerWithARecordOfItsOwn() throws Exception {
        create("forged", Copy.State.STALE);
        Arbiter.Signature genuine = send("forged", SECOND, null, null, null).signature();
        var forged = new VolumeRecord(
                9, List.of(new Copy(SECOND, "forged-2", Copy.State.CURRENT, false)), List.of(), true, List.of());

        for (boolean isRestored : List.of(false, true)) {
            if (isRestored) {
                rewind("forged", record("forged", 2, Copy.State.STALE));
            }
            for (Arbiter.Signature signature : Arrays.asList(null, genuine, new Arbiter.Signature(SIZE, null))) {
                assertThatThrownBy(() -> send("forged", SECOND, forged, signature, null))
                        .hasMessageContaining("no valid signature");
            }
            assertThat(read("forged").record().owner().id()).isEqualTo(FIRST);
        }
    }

    @Test
    void signedRecordCorrectsARestoredOne() throws Exception {
        create("signed", Copy.State.CURRENT);
        Arbiter.Response taken = server.volumes
                .arbiterFor("signed-2")
                .send(new Arbiter.Request("signed", SECOND, 1, Transition.TAKE_OVER, null, null, null, false));
        rewind("signed", record("signed", 1, Copy.State.STALE));

        send("signed", SECOND, taken.volume().record(), taken.signature(), null);

        assertThat(read("signed").record().owner().id()).isEqualTo(SECOND);
    }

    @Test
    void currentCopyOfAnEarlierReleaseCorrectsARestoredRecord() throws Exception {
        create("unsigned", Copy.State.CURRENT);
        VolumeRecord restored = record("unsigned", 5, Copy.State.CURRENT);
        VolumeRecord stored = restored.apply(
                        SECOND, 5, Transition.TAKE_OVER, read("unsigned").spec())
                .orElseThrow();
        rewind("unsigned", restored);

        send("unsigned", SECOND, stored, null, null);

        assertThat(read("unsigned").record().owner().id()).isEqualTo(SECOND);
    }

    @Test
    void aCopyReportsAHungDiskWithoutItsRecordAndGetsTheVolumesDescription() throws Exception {
        create("hung", Copy.State.CURRENT);
        var report = new CopyReport(CopyReport.Activity.STOPPED, 0, "", CopyReport.NONE.results(), true);

        Arbiter.Response response = send("hung", SECOND, null, null, report);

        assertThat(read("hung").report(SECOND).diskHung()).isTrue();
        assertThat(response.description())
                .contains("\"name\":\"hung\"", "creationTimestamp")
                .doesNotContain(ReplicatedVolume.RECORD);
    }

    @Test
    void reportedSizeIsLimitedToTheRequestedOne() throws Exception {
        create("large", Copy.State.STALE);
        Arbiter.Response first = send("large", SECOND, null, null, null);
        var report =
                new CopyReport(CopyReport.Activity.STANDBY, 0, "", new CopyReport.Results(500L << 30, 99, 0, false));

        send(
                "large",
                SECOND,
                first.volume().record(),
                new Arbiter.Signature(500L << 30, first.signature().value()),
                report);

        assertThat(read("large").report(SECOND).results()).isEqualTo(new CopyReport.Results(SIZE, 0, 0, false));
    }

    @Test
    void neitherARevokedHostNorTheNextHolderOfItsNameHasTheCopy() throws Exception {
        create("stolen", Copy.State.CURRENT);
        String secret = send("stolen", SECOND, null, null, null).secret();

        new RevocationClient(directory, server.url).revoke("stolen-2", true);

        assertHasLostItsCopy("stolen");
        assertThat(send("stolen", FIRST, null, null, null).secret())
                .isNotEmpty()
                .isNotEqualTo(secret);
    }

    @Test
    void holderOfANameThatAnEarlierReleaseHasFreedGetsNoCopy() throws Exception {
        create("freed", Copy.State.CURRENT);

        assertThat(server.revocations.names().grant("freed-2", "new", NodePasswordHash.of("new")))
                .isTrue();

        assertHasLostItsCopy("freed");
    }

    @Test
    void onlyOneHostWithAHungRequestMayRebootAtATime() throws Exception {
        var hung = new CopyReport(CopyReport.Activity.HUNG, 0, "", CopyReport.NONE.results());
        create("first", Copy.State.CURRENT);
        create("second", Copy.State.CURRENT);
        assertThat(mayReboot("first")).isFalse();
        send("first", FIRST, null, null, hung);
        send("second", FIRST, null, null, hung);

        assertThat(List.of(mayReboot("first"), mayReboot("second"))).containsExactly(true, false);
        send("first", FIRST, null, null, CopyReport.NONE);
        assertThat(mayReboot("second")).isTrue();
    }

    private static boolean mayReboot(String name) throws IOException {
        return server.volumes
                .arbiterFor(name + "-1")
                .send(new Arbiter.Request(
                        name, FIRST, read(name).record().epoch(), Transition.CONFIRM, null, null, null, true))
                .accepted();
    }

    private static void assertHasLostItsCopy(String name) throws IOException {
        assertThat(server.volumes.arbiterFor(name + "-2").list().volumes()).isEmpty();
        assertThat(send(name, SECOND, null, null, null)).isEqualTo(Arbiter.Response.NONE);
        assertThat(read(name).isAvailableOn(name + "-2")).isFalse();
    }

    private static Arbiter.Response send(
            String name, String copy, VolumeRecord stored, Arbiter.Signature signature, CopyReport report)
            throws IOException {
        return server.volumes
                .arbiterFor(name + "-" + copy.charAt(0))
                .send(new Arbiter.Request(name, copy, 0, null, stored, signature, report, false));
    }

    private static VolumeRecord record(String name, long epoch, Copy.State second) {
        return new VolumeRecord(
                epoch,
                List.of(
                        new Copy(FIRST, name + "-1", Copy.State.CURRENT, false),
                        new Copy(SECOND, name + "-2", second, false)),
                List.of(),
                true,
                List.of());
    }

    private static void create(String name, Copy.State second) throws IOException {
        var volume = (ObjectNode) JsonMapper.shared().readTree("""
                {"metadata": {"name": "%s", "labels": {"kvorum.io/replicated": "true"}},
                 "spec": {"capacity": {"storage": "32Mi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/none"}}}""".formatted(name));
        volume.withObject("/metadata/annotations")
                .put(ReplicatedVolume.RECORD, ReplicationJson.write(record(name, 1, second)))
                .put(
                        ReplicatedVolume.SPEC,
                        ReplicationJson.write(new VolumeSpec(
                                new VolumeSpec.Storage(17_000, "", 1), SIZE, VolumeSpec.Placement.NONE, 0, "", false)));
        assertThat(server.cluster.create(VOLUMES, volume)).isTrue();
    }

    /** Stores a record as if the PersistentVolume had been applied from YAML. */
    private static void rewind(String name, VolumeRecord record) throws IOException {
        ObjectNode patch = JsonMapper.shared().createObjectNode();
        patch.withObject("/metadata/annotations")
                .put(ReplicatedVolume.RECORD, ReplicationJson.write(record))
                .put(ReplicatedVolume.STAMP, "{\"uid\":\"other\",\"clusterId\":0,\"revision\":1}");
        server.cluster.patch(VOLUMES + "/" + name, patch);
    }

    private static ReplicatedVolume read(String name) throws IOException {
        return server.cluster
                .find(VOLUMES + "/" + name)
                .flatMap(ReplicatedVolume::of)
                .orElseThrow();
    }
}
