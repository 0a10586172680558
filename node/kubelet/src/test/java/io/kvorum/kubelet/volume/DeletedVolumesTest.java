package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedVolumesTest {
    private static final Origin ORIGIN = Origin.of(Origin.Kind.DELETED_VOLUME, "shop/data");

    @TempDir
    Path data;

    private DeletedVolumes volumes;
    private LocalPathDirectory directory;

    @BeforeEach
    void createVolume() throws IOException {
        volumes = new DeletedVolumes(new ReplacedData(data, InstantSource.system()));
        directory = LocalPathDirectory.below(data.resolve("storage").toString(), "shop/data");
        Files.createDirectories(directory.path());
    }

    @Test
    void theDataMovesToTheTopOfItsStoragePath() throws IOException {
        Files.writeString(directory.path().resolve("ledger"), "1000 sales");

        volumes.keep(directory, ORIGIN, "1");
        volumes.keep(directory, ORIGIN, "1");

        assertThat(directory.path()).doesNotExist();
        assertThat(volumes.store().list()).hasSize(1);
        assertThat(data.resolve("storage/.replaced/shop_data_1/ledger")).hasContent("1000 sales");
    }

    @Test
    void anEmptyVolumeIsNotKept() throws IOException {
        volumes.keep(directory, ORIGIN, "1");

        assertThat(directory.path()).doesNotExist();
        assertThat(data.resolve("storage/.replaced")).doesNotExist();
    }

    @Test
    void aTeardownScriptFindsTheDirectoryAndItsRetryDoesNotReplaceTheCopy() throws IOException {
        Files.writeString(directory.path().resolve("ledger"), "1000 sales");
        Files.writeString(directory.path().resolve("other"), "");

        volumes.keepCopy(directory, ORIGIN, "1");
        Files.delete(directory.path().resolve("ledger"));
        volumes.keepCopy(directory, ORIGIN, "1");
        Directories.delete(directory.path());

        assertThat(volumes.store().list()).hasSize(1);
        assertThat(data.resolve("storage/.replaced/shop_data_1/ledger")).hasContent("1000 sales");
    }

    @Test
    void theClaimFollowsFromTheDirectoryIfTheServerSendsNone() {
        assertThat(DeletedVolumes.originOf(directory)).isEqualTo(ORIGIN);
        assertThat(DeletedVolumes.originOf(LocalPathDirectory.of("/storage", "pvc-12-ab_shop_data")))
                .isEqualTo(ORIGIN);
    }

    @Test
    void aFailedCopyStopsTheTeardownScript() throws IOException {
        assumeTrue(data.toFile().getUsableSpace() > 3 * LocalPathDirectories.requiredFreeBytes(data));
        // cp fails on a path that is longer than Linux allows.
        String levels = ("d".repeat(200) + "/").repeat(15);
        Files.createDirectories(data.resolve("lower/" + levels));
        Files.move(
                data.resolve("lower"),
                Files.createDirectories(directory.path().resolve(levels)).resolve("lower"));

        try {
            assertThatIOException()
                    .isThrownBy(() -> volumes.keepCopy(directory, ORIGIN, "1"))
                    .withMessageContaining("k3s backup erase --claim shop/data");
        } finally {
            Directories.delete(directory.path());
        }
    }
}
