package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalPathDirectoriesTest {
    private static final String NAME = "pvc-1_default_data";

    @TempDir
    private Path directory;

    @Test
    void volumeIsAccessibleToAnyContainerUserAndKeepsItsData() throws IOException {
        String storage = directory.resolve("storage").toString();
        LocalPathDirectories.make(LocalPathDirectory.of(storage, NAME), 0);
        Path volume = directory.resolve("storage").resolve(NAME);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(volume.resolve("file"), "kept");

        LocalPathDirectories.make(LocalPathDirectory.of(storage, NAME), 0);
        assertThat(volume.resolve("file")).hasContent("kept");

        DeletedVolumes.erase(LocalPathDirectory.of(storage, NAME));
        DeletedVolumes.erase(LocalPathDirectory.of(storage, NAME));
        assertThat(volume).doesNotExist();
        assertThat(directory.resolve("storage")).exists();
    }

    @Test
    void aHalfCreatedDirectoryIsMadeWritableAndOneWithDataIsUnchanged() throws IOException {
        Path volume = Files.createDirectory(directory.resolve(NAME));
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxr-xr-x"));

        LocalPathDirectories.make(LocalPathDirectory.of(directory.toString(), NAME), 0);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));

        Files.writeString(volume.resolve("orders.db"), "1");
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwx------"));
        LocalPathDirectories.make(LocalPathDirectory.of(directory.toString(), NAME), 0);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void aVolumeOnAShareWaitsUntilTheShareIsMounted() throws IOException {
        Path share = directory.resolve("share");
        assertThatThrownBy(() -> LocalPathDirectories.makeOnShare(LocalPathDirectory.of(share.toString(), NAME)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("mount the share");

        Files.createDirectory(share);
        LocalPathDirectories.makeOnShare(LocalPathDirectory.of(share.toString(), NAME));

        assertThat(share.resolve(NAME)).isDirectory();
    }

    @Test
    void noVolumeIsCreatedOnANearlyFullDisk() throws IOException {
        LocalPathDirectories.requireSpace(Path.of("/data"), 6L << 30, 100L << 30);

        assertThatThrownBy(() -> LocalPathDirectories.requireSpace(Path.of("/data"), 4L << 30, 100L << 30))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("4096 of 102400 MB are free");
    }

    @ParameterizedTest
    @CsvSource({
        "/data, ..",
        "/data, pvc-1/../../etc",
        "/data, other",
        "/, pvc-1",
        "data, pvc-1",
        "/data/../etc, pvc-1",
        "'', pvc-1",
    })
    void nothingElseIsCreatedOrRemoved(String parent, String name) {
        assertThatThrownBy(() -> LocalPathDirectory.of(parent, name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aVolumeMayBeNamedAfterItsClaim() throws IOException {
        LocalPathDirectory place = LocalPathDirectory.below(directory.toString(), "shop/db");
        LocalPathDirectories.make(place, 0);
        assertThat(Files.getPosixFilePermissions(directory.resolve("shop/db")))
                .isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));

        DeletedVolumes.erase(place);
        assertThat(directory.resolve("shop/db")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"/data, ../etc", "/data, shop/../../etc", "/data, /etc", "/data, .", "/data, ''", "/, etc", "'', etc"})
    void aNameCannotEscapeTheVolumeDirectory(String root, String name) {
        assertThatThrownBy(() -> LocalPathDirectory.below(root, name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aLinkCreatedByAContainerIsNeverFollowed() throws IOException {
        Path kept = Files.createDirectories(directory.resolve("kept/data"));
        Files.createDirectories(directory.resolve("volumes/shop"));
        Files.createSymbolicLink(directory.resolve("volumes/shop/db"), directory.resolve("kept"));
        LocalPathDirectory place =
                LocalPathDirectory.below(directory.resolve("volumes").toString(), "shop/db/data");

        assertThatThrownBy(() -> LocalPathDirectories.make(place, 0)).hasMessageContaining("is a symbolic link");
        assertThatThrownBy(() -> DeletedVolumes.erase(place)).hasMessageContaining("is a symbolic link");
        assertThat(kept).isDirectory();
    }

    @Test
    void rootDirectoryIsInaccessibleToOtherUsers() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

        LocalPathDirectories.make(LocalPathDirectory.of(directory.toString(), NAME), 0);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
    }
}
