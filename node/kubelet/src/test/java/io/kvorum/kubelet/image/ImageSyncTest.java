package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageSyncTest {
    @TempDir
    Path directory;

    private final Set<String> images = new HashSet<>();
    private boolean isDiskFull;
    private boolean isUnpacked = true;
    private int syncs;
    private ImageSync sync;

    @BeforeEach
    void start() {
        sync = afterRestart();
    }

    private ImageSync afterRestart() {
        return new ImageSync(
                directory.resolve("images-on-disk"),
                directory.resolve("unrepaired"),
                () -> images,
                _ -> isUnpacked,
                () -> {
                    if (isDiskFull) {
                        throw new IllegalStateException("disk is full");
                    }
                    syncs++;
                });
    }

    @Test
    void imageIsNotRecordedWhileItIsBeingUnpacked() {
        ImageSync.begin(directory.resolve(ImageSync.FILE));
        images.add("sha256:1");
        isUnpacked = false;
        sync.step();
        assertThat(sync.unsure()).containsExactly("sha256:1");

        isUnpacked = true;
        sync.step();
        assertThat(sync.unsure()).isEmpty();
    }

    @Test
    void newImageIsSyncedToDiskOnce() {
        images.add("sha256:1");
        sync.step();
        sync.step();
        assertThat(syncs).isEqualTo(1);

        images.add("sha256:2");
        sync.step();
        images.remove("sha256:1");
        sync.step();
        assertThat(syncs).isEqualTo(2);

        afterRestart().step();
        assertThat(syncs).isEqualTo(2);
    }

    @Test
    void unsyncedImageIsTreatedAsPossiblyCorruptAfterAPowerLoss() {
        images.add("sha256:1");
        sync.step();
        images.add("sha256:2");
        isDiskFull = true;
        assertThatThrownBy(sync::step).hasMessage("disk is full");

        assertThat(afterRestart().unsure()).containsExactly("sha256:2");

        isDiskFull = false;
        sync.step();
        assertThat(afterRestart().unsure()).isEmpty();
    }

    @Test
    void imageAddedBeforeTheFirstSyncIsTreatedAsPossiblyCorrupt() {
        ImageSync.begin(directory.resolve(ImageSync.FILE));
        images.add("sha256:1");

        assertThat(afterRestart().unsure()).containsExactly("sha256:1");
    }

    @Test
    void noImageIsTreatedAsCorruptIfTheListOfSyncedImagesIsMissingOrEmpty() throws IOException {
        images.add("sha256:1");
        assertThat(sync.unsure()).isEmpty();

        Files.createFile(directory.resolve("images-on-disk"));
        assertThat(sync.unsure()).isEmpty();
    }

    @Test
    void imageWhoseRepairFailedIsNotRecordedAsSynced() throws IOException {
        ImageSync.begin(directory.resolve(ImageSync.FILE));
        images.add("sha256:1");
        assertThatThrownBy(() -> sync.removeUnsure(_ -> {
                    throw new IOException("disk is full");
                }))
                .hasMessage("disk is full");
        afterRestart().step();
        assertThat(sync.unsure()).containsExactly("sha256:1");

        sync.removeUnsure(ids -> ids.forEach(images::remove));
        images.add("sha256:1");
        sync.step();
        assertThat(sync.unsure()).isEmpty();
    }
}
