package io.kvorum.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.pki.ValueCipher;
import io.kvorum.snapshot.catalogue.SaveOptions;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshots.RestoreTestResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledRestoreTest implements SnapshotObserver {
    private static final Duration WEEK = Duration.ofDays(7);
    private static final String BOOTSTRAP = bootstrap();

    @TempDir
    private Path server;

    private final Map<String, Bytes> objects = new TreeMap<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private volatile Instant now = Instant.parse("2026-03-02T00:00:00Z");
    private volatile RestoreTester.Spare spare = new RestoreTester.Spare(1L << 30, 1L << 30);

    private static String bootstrap() {
        String encryption = """
                {"resources":[{"resources":["secrets"],"providers":[{"secretbox":{"keys":[
                {"name":"key","secret":"%s"}]}},{"identity":{}}]}]}
                """.formatted(Base64.getEncoder().encodeToString(new byte[32]));
        String document = "{\"EncryptionConfig\":{\"Content\":\"%s\"}}"
                .formatted(Base64.getEncoder().encodeToString(encryption.getBytes(UTF_8)));
        return BootstrapCipher.encrypt("secret", document.getBytes(UTF_8));
    }

    @BeforeEach
    void createServer() throws IOException {
        Files.writeString(server.resolve("token"), "secret\n");
        objects.put(BootstrapCipher.storageKey("secret"), Bytes.utf8(BOOTSTRAP));
        objects.put("/registry/secrets/shop/bank", encryptedWith("key"));
    }

    private static Bytes encryptedWith(String key) {
        byte[] secret = ValueCipher.secretBox(new byte[32]).encrypt("{}".getBytes(UTF_8), new Random(1));
        return Bytes.utf8("k8s:enc:secretbox:v1:" + key + ":").concat(Bytes.wrap(secret));
    }

    @Override
    public void restoreTested(SavedSnapshot snapshot, RestoreTestResult result) {
        outcomes.add(result.outcome());
    }

    @Test
    void compressedSnapshotWithSeveralPagesOfKeysPassesAndLeavesNoFiles() throws IOException {
        for (int i = 0; i < 1500; i++) {
            objects.put("/registry/configmaps/shop/c" + i, Bytes.utf8("{}"));
        }
        SavedSnapshot snapshot = save(true);
        Files.createDirectories(server.resolve("db/restore-test/state/left-by-a-killed-process"));

        RestoreTestResult result = tester().test(snapshot);

        assertThat(result.message()).isEqualTo("restored and read 1502 keys at revision 1503");
        assertThat(result.outcome()).isEqualTo(Outcome.PASSED);
        assertThat(server.resolve("db/restore-test")).doesNotExist();
        assertThat(catalogue().directory().toFile().list())
                .containsExactly(snapshot.name().text());
    }

    @Test
    void restoreTestFailsForADamagedSnapshot() throws IOException {
        SavedSnapshot snapshot = save(false);
        byte[] bytes = Files.readAllBytes(snapshot.file());
        bytes[bytes.length / 2] ^= 1;
        Files.write(snapshot.file(), bytes);

        assertFails(snapshot, "damaged");
    }

    @Test
    void restoreTestFailsWithADifferentToken() throws IOException {
        Files.writeString(server.resolve("token"), "rotated\n");

        assertFails(save(false), "does not decrypt the snapshot's CAs and keys");
    }

    @Test
    void restoreTestFailsForASecretEncryptedWithAnUnknownKey() {
        objects.put("/registry/secrets/shop/lost", encryptedWith("deleted"));

        assertFails(save(false), "do not decrypt /registry/secrets/shop/lost");
    }

    @Test
    void restoreTestNamesTheRemedyForADamagedTokenFile() throws IOException {
        ServerTokenFile.in(server).repair();
        Files.writeString(server.resolve("token"), "sec");

        assertFails(save(false), "token is missing or damaged; restart the server");
    }

    private void assertFails(SavedSnapshot snapshot, String message) {
        RestoreTestResult result = tester().test(snapshot);
        assertThat(result.message()).contains(message);
        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(server.resolve("db/restore-test")).doesNotExist();
    }

    @Test
    void lackOfDiskSpaceOrHeapSkipsTheTest() {
        SavedSnapshot snapshot = save(false);
        spare = new RestoreTester.Spare(1000, 1L << 30);
        assertThat(tester().test(snapshot).message()).contains("MiB of disk space");
        spare = new RestoreTester.Spare(1L << 30, 1000);
        assertThat(tester().test(snapshot).outcome()).isEqualTo(Outcome.SKIPPED);
    }

    @Test
    void intervalSurvivesARestart() {
        schedule().testIfDue();
        assertThat(outcomes).isEmpty();
        save(false);
        schedule().testIfDue();
        now = now.plus(WEEK).minusSeconds(2);
        save(false);
        schedule().testIfDue();
        assertThat(outcomes).containsExactly(Outcome.PASSED);

        now = now.plusSeconds(1);
        schedule().testIfDue();
        assertThat(outcomes).containsExactly(Outcome.PASSED, Outcome.PASSED);
    }

    @Test
    void newSnapshotIsTestedEarlyAfterASkippedTestButAtMostHourly() {
        spare = new RestoreTester.Spare(0, 0);
        RestoreTestSchedule schedule = schedule();
        save(false);
        schedule.testIfDue();
        schedule.testIfDue();
        assertThat(outcomes).hasSize(1);
        save(false);
        schedule.testIfDue();
        save(false);
        schedule.testIfDue();
        assertThat(outcomes).hasSize(2);

        now = now.plus(Duration.ofHours(1));
        schedule.testIfDue();
        assertThat(outcomes).hasSize(3);
    }

    @Test
    void healthIsReadFromDiskAfterARestart() {
        SavedSnapshot snapshot = save(false);
        var result = new RestoreTestResult(now, snapshot.name().text(), Outcome.FAILED, "damaged");
        history().recordUpload(Optional.of(snapshot.createdAt()));
        history().recordRestoreTest(result);
        var settings = new SnapshotSettings(
                true,
                "etcd-snapshot",
                "CRON_TZ=UTC 0 0 * * 1-5",
                5,
                catalogue().directory(),
                true,
                false,
                true,
                S3Options.of(Map.of()),
                server,
                WEEK);
        var monitor = new SnapshotMonitor(settings, "h1", newest(), history(), () -> now);

        monitor.observeListing(() -> new ServerBucket.Result(List.of(), Optional.empty(), Optional.of("unreachable")));
        Optional<Instant> taken = Optional.of(snapshot.createdAt());
        assertThat(monitor.health())
                .isEqualTo(
                        new SnapshotHealth(taken, taken, Optional.of(Duration.ofDays(3)), true, Optional.of(result)));

        monitor.observeListing(() -> new ServerBucket.Result(List.of(), Optional.of("s3://emptied"), Optional.empty()));
        assertThat(monitor.health().s3()).isEmpty();
    }

    private SavedSnapshot save(boolean isCompressed) {
        now = now.plusSeconds(1);
        return catalogue()
                .save(
                        new SaveOptions("test", "h1", isCompressed, ""),
                        FakeSnapshotContent.values(objects),
                        now,
                        (_, _) -> {});
    }

    private SnapshotCatalogue catalogue() {
        return new SnapshotCatalogue(server.resolve("db/snapshots"));
    }

    private NewestSnapshot newest() {
        return new NewestSnapshot(catalogue(), "h1", Duration.ofMinutes(1));
    }

    private SnapshotHistory history() {
        return new SnapshotHistory(server.resolve("db/snapshot-history.json"));
    }

    private RestoreTester tester() {
        return new RestoreTester(server, () -> spare, () -> now);
    }

    private RestoreTestSchedule schedule() {
        return new RestoreTestSchedule(
                WEEK, new RestoreTestSchedule.Parts(tester(), newest(), history(), this), () -> now);
    }
}
