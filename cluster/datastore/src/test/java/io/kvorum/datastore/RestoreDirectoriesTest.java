package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restore interrupted at any step leaves either the old or the new data. */
class RestoreDirectoriesTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_770_638_400);

    @TempDir
    private Path server;

    private RestoreDirectories directories;
    private Path db;

    @BeforeEach
    void oldStore() throws IOException {
        directories = new RestoreDirectories(server, server.resolve("agent"));
        db = server.resolve("db");
        Files.createDirectories(db.resolve("etcd"));
        Files.writeString(db.resolve("etcd/name"), "old");
    }

    @Test
    void interruptedIncompleteRestoreKeepsTheOldDataAndCanBeRepeated() throws IOException {
        Files.writeString(directories.begin().resolve("half"), "x");

        assertThat(directories.finish(NOW)).isFalse();
        assertThat(db.resolve("etcd/name")).hasContent("old");
        assertThat(db.resolve("etcd-restoring")).doesNotExist();
        assertThat(directories.begin()).isEmptyDirectory();
        assertThat(directories.resetFlag()).doesNotExist();
    }

    @Test
    void completeRestoreIsAppliedAtTheNextStart() throws IOException {
        restored();

        assertThat(directories.finish(NOW)).isTrue();
        assertThat(db.resolve("etcd/name")).hasContent("new");
        assertThat(db.resolve("etcd-old-1770638400/name")).hasContent("old");
        assertThat(directories.resetFlag()).exists();
        assertThat(directories.finish(NOW)).isFalse();
    }

    @Test
    void restoreInterruptedBetweenTheTwoRenamesIsCompleted() throws IOException {
        restored();
        Files.move(db.resolve("etcd"), db.resolve("etcd-old-1770638400"));

        assertThat(directories.finish(NOW)).isTrue();
        assertThat(db.resolve("etcd/name")).hasContent("new");
        assertThat(db.resolve("etcd-old-1770638400/name")).hasContent("old");
    }

    @Test
    void restoreIntoADirectoryThatCannotBeRenamedSurvivesPowerLoss() throws IOException {
        boolean isCut = true;
        for (int steps = 0; isCut; steps++) {
            Path place = server.resolve("cut-" + steps);
            oldServer(place);
            Path disk = Files.move(place.resolve("db/etcd"), place.resolve("disk"));
            Files.createSymbolicLink(place.resolve("db/etcd"), disk);
            int[] left = {steps};
            isCut = !restore(new RestoreDirectories(place, place.resolve("agent"), () -> {
                if (left[0]-- == 0) {
                    throw new IllegalStateException("the power is off");
                }
            }));

            new RestoreDirectories(place, place.resolve("agent")).finish(NOW);

            assertThat(disk.resolve("name")).as("after %d steps", steps).hasContent("new");
            assertThat(place.resolve("db/etcd-old-1770638400/name")).hasContent("old");
            assertThat(place.resolve("db/etcd-restored")).doesNotExist();
        }
    }

    @Test
    void twoRestoresInOneSecondKeepBothOldStores() throws IOException {
        restored();
        directories.finish(NOW);
        restored();
        directories.finish(NOW);

        assertThat(db.resolve("etcd-old-1770638400/name")).hasContent("old");
        assertThat(db.resolve("etcd-old-1770638401/name")).hasContent("new");
    }

    @Test
    void currentCasAreBackedUpAndReplacedByThoseOfTheSnapshot() throws IOException {
        Files.createDirectories(server.resolve("tls"));
        Files.writeString(server.resolve("tls/server-ca.crt"), "old authority");
        Files.writeString(server.resolve("token"), "rotated since");
        Files.createDirectories(server.resolve("agent"));
        Files.writeString(server.resolve("agent/client-kubelet.crt"), "of the old authority");
        Path restoring = directories.begin();
        Files.writeString(
                restoring.resolve(RestoreDirectories.AUTHORITIES),
                "{\"ServerCA\":{\"Content\":\"bmV3\"},\"ServerCAKey\":{\"Content\":\"a2V5\"}}");
        Files.writeString(restoring.resolve(RestoreDirectories.TOKEN), "secret");
        directories.complete();

        directories.finish(NOW);

        assertThat(server.resolve("tls/server-ca.crt")).hasContent("new");
        assertThat(server.resolve("tls/server-ca.key")).hasContent("key");
        assertThat(server.resolve("tls-1770638400/server-ca.crt")).hasContent("old authority");
        assertThat(server.resolve("tls-1770638400/token")).hasContent("rotated since");
        assertThat(server.resolve("agent/client-kubelet.crt")).doesNotExist();
        assertThat(Files.readString(server.resolve("token"))).startsWith("K10").endsWith("::server:secret\n");
        assertThat(db.resolve("etcd").resolve(RestoreDirectories.TOKEN)).doesNotExist();
    }

    private void restoreWith(String document) throws IOException {
        Files.createDirectories(server.resolve("cred"));
        Files.writeString(server.resolve("cred/encryption-config.json"), "of later");
        Files.writeString(server.resolve("cred/encryption-state.json"), "reencrypt_finished-1");
        Files.writeString(directories.begin().resolve(RestoreDirectories.AUTHORITIES), document);
        directories.complete();
        directories.finish(NOW);
    }

    @Test
    void snapshotRestoresItsSecretsEncryptionKeys() throws IOException {
        restoreWith("""
                {"ServerCA":{"Content":"bmV3"},"ServerCAKey":{"Content":"a2V5"},
                 "EncryptionConfig":{"Content":"dGhlbg=="},"EncryptionHash":{"Content":"c3RhcnQtMA=="}}
                """);

        assertThat(server.resolve("cred/encryption-config.json")).hasContent("then");
        assertThat(server.resolve("cred/encryption-state.json")).hasContent("start-0");
    }

    @Test
    void snapshotFromBeforeSecretsEncryptionRestoresNoKeys() throws IOException {
        restoreWith("{\"ServerCA\":{\"Content\":\"bmV3\"},\"ServerCAKey\":{\"Content\":\"a2V5\"}}");

        assertThat(server.resolve("cred/encryption-config.json")).doesNotExist();
        assertThat(server.resolve("cred/encryption-state.json")).doesNotExist();
    }

    @Test
    void powerLossAfterAnyStepLeavesDataWithMatchingCasAndToken() throws IOException {
        boolean isCut = true;
        for (int steps = 0; isCut; steps++) {
            Path place = server.resolve("cut-" + steps);
            int[] left = {steps};
            var cut = new RestoreDirectories(place, place.resolve("agent"), () -> {
                if (left[0]-- == 0) {
                    throw new IllegalStateException("the power is off");
                }
            });
            oldServer(place);
            isCut = !restore(cut);

            new RestoreDirectories(place, place.resolve("agent")).finish(NOW.plusSeconds(60));

            assertThat(place.resolve("db/etcd/name"))
                    .as("after %d steps", steps)
                    .hasContent("new");
            assertThat(place.resolve("tls/server-ca.crt")).hasContent("new");
            assertThat(place.resolve("tls/server-ca.key")).hasContent("key");
            assertThat(Files.readString(place.resolve("token"))).endsWith("::server:secret\n");
            assertThat(place.resolve("db/etcd-old-1770638400/name").toFile().exists()
                            || place.resolve("db/etcd-old-1770638460/name")
                                    .toFile()
                                    .exists())
                    .isTrue();
            assertThat(place.resolve("db/reset-flag")).exists();
        }
    }

    private static void oldServer(Path place) throws IOException {
        for (String file : new String[] {"db/etcd/name", "tls/server-ca.crt", "token", "agent/client-kubelet.crt"}) {
            Files.createDirectories(place.resolve(file).getParent());
            Files.writeString(place.resolve(file), "old");
        }
    }

    /** @return true if the restore finished */
    private static boolean restore(RestoreDirectories directories) throws IOException {
        Path restoring = directories.begin();
        Files.writeString(restoring.resolve("name"), "new");
        Files.writeString(
                restoring.resolve(RestoreDirectories.AUTHORITIES),
                "{\"ServerCA\":{\"Content\":\"bmV3\"},\"ServerCAKey\":{\"Content\":\"a2V5\"}}");
        Files.writeString(restoring.resolve(RestoreDirectories.TOKEN), "secret");
        try {
            directories.complete();
            return directories.finish(NOW);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private void restored() throws IOException {
        Files.writeString(directories.begin().resolve("name"), "new");
        directories.complete();
    }
}
