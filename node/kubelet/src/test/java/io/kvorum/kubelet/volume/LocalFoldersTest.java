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

class LocalFoldersTest {
    private static final String NAME = "pvc-1_default_data";

    @TempDir
    private Path folder;

    @Test
    void aVolumeIsOpenToWhateverUserAContainerRunsAsAndKeepsItsData() throws IOException {
        String storage = folder.resolve("storage").toString();
        LocalFolders.make(LocalFolder.of(storage, NAME), 0);
        Path volume = folder.resolve("storage").resolve(NAME);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(volume.resolve("file"), "kept");

        LocalFolders.make(LocalFolder.of(storage, NAME), 0);
        assertThat(volume.resolve("file")).hasContent("kept");

        LocalFolders.remove(LocalFolder.of(storage, NAME));
        LocalFolders.remove(LocalFolder.of(storage, NAME));
        assertThat(volume).doesNotExist();
        assertThat(folder.resolve("storage")).exists();
    }

    @Test
    void aHalfCreatedDirectoryIsMadeWritableAndOneWithDataIsUnchanged() throws IOException {
        Path volume = Files.createDirectory(folder.resolve(NAME));
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxr-xr-x"));

        LocalFolders.make(LocalFolder.of(folder.toString(), NAME), 0);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));

        Files.writeString(volume.resolve("orders.db"), "1");
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwx------"));
        LocalFolders.make(LocalFolder.of(folder.toString(), NAME), 0);
        assertThat(Files.getPosixFilePermissions(volume)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void aVolumeOnAShareWaitsUntilTheShareIsMounted() throws IOException {
        Path share = folder.resolve("share");
        assertThatThrownBy(() -> LocalFolders.makeOnShare(LocalFolder.of(share.toString(), NAME)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("mount the share");

        Files.createDirectory(share);
        LocalFolders.makeOnShare(LocalFolder.of(share.toString(), NAME));

        assertThat(share.resolve(NAME)).isDirectory();
    }

    @Test
    void noVolumeIsCreatedOnANearlyFullDisk() throws IOException {
        LocalFolders.requireRoom(Path.of("/data"), 6L << 30, 100L << 30);

        assertThatThrownBy(() -> LocalFolders.requireRoom(Path.of("/data"), 4L << 30, 100L << 30))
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
        assertThatThrownBy(() -> LocalFolder.of(parent, name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aVolumeMayBeNamedAfterItsClaim() throws IOException {
        LocalFolder place = LocalFolder.below(folder.toString(), "shop/db");
        LocalFolders.make(place, 0);
        assertThat(Files.getPosixFilePermissions(folder.resolve("shop/db")))
                .isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));

        LocalFolders.remove(place);
        assertThat(folder.resolve("shop/db")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"/data, ../etc", "/data, shop/../../etc", "/data, /etc", "/data, .", "/data, ''", "/, etc", "'', etc"})
    void aNameCannotEscapeTheVolumeDirectory(String root, String name) {
        assertThatThrownBy(() -> LocalFolder.below(root, name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aLinkCreatedByAContainerIsNeverFollowed() throws IOException {
        Path kept = Files.createDirectories(folder.resolve("kept/data"));
        Files.createDirectories(folder.resolve("volumes/shop"));
        Files.createSymbolicLink(folder.resolve("volumes/shop/db"), folder.resolve("kept"));
        LocalFolder place = LocalFolder.below(folder.resolve("volumes").toString(), "shop/db/data");

        assertThatThrownBy(() -> LocalFolders.make(place, 0)).hasMessageContaining("is a symbolic link");
        assertThatThrownBy(() -> LocalFolders.remove(place)).hasMessageContaining("is a symbolic link");
        assertThat(kept).isDirectory();
    }

    @Test
    void rootIsClosedToOtherUsers() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));

        LocalFolders.make(LocalFolder.of(folder.toString(), NAME), 0);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
                .isEqualTo("rwx------");
    }
}
