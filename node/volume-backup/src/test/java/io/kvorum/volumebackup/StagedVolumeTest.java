package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagedVolumeTest {
    @TempDir
    Path root;

    private StagedVolume staged;

    @BeforeEach
    void download() throws IOException {
        staged = StagedVolume.of(
                Files.createDirectory(root.resolve("pvc")), UUID.randomUUID().toString());
        Files.writeString(staged.volume().resolve("file"), "old");
        Files.writeString(Files.createDirectories(staged.data()).resolve("file"), "new");
    }

    @Test
    void publishingTwiceKeepsThePreviousData() throws IOException {
        staged.markComplete();
        staged.publish();
        staged.publish();

        assertThat(staged.volume().resolve("file")).hasContent("new");
        assertThat(staged.staging().resolve("previous/file")).hasContent("old");
        assertThat(staged.needsRestart()).isTrue();
    }

    @Test
    void aCancelledRestoreLeavesTheVolume() throws IOException {
        staged.markComplete();
        staged.completeIfBegun();
        staged.delete();

        assertThat(staged.volume().resolve("file")).hasContent("old");
        assertThat(staged.staging()).doesNotExist();
    }

    @Test
    void aPowerLossBetweenTheTwoMovesIsCompleted() throws IOException {
        staged.markComplete();
        Files.move(staged.volume(), staged.staging().resolve("previous"));
        Files.createDirectory(staged.volume());

        staged.completeIfBegun();
        staged.delete();

        assertThat(staged.volume().resolve("file")).hasContent("new");
    }

    @Test
    void aSnapshotWhoseRootIsALinkIsRejected() throws IOException {
        Files.createSymbolicLink(staged.data(), Files.move(staged.data(), root.resolve("outside")));

        assertThatThrownBy(staged::markComplete).hasMessageContaining("does not contain a volume");
    }

    @Test
    void deletingThePreviousDataFollowsNoLink() throws IOException {
        Path outside =
                Files.createFile(Files.createDirectory(root.resolve("outside")).resolve("file"));
        Files.createSymbolicLink(staged.volume().resolve("link"), outside.getParent());
        staged.markComplete();
        staged.publish();

        staged.delete();

        assertThat(outside).exists();
    }
}
