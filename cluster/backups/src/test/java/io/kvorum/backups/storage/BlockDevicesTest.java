package io.kvorum.backups.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockDevicesTest {
    @TempDir
    Path sys;

    @Test
    void partitionsAndMappedDevicesBelongToTheirDrives() throws IOException {
        Path first =
                Files.createFile(device("8:1", "sdx/sdx1").resolve("partition")).getParent();
        Files.createFile(device("8:2", "sdx/sdx2").resolve("partition"));
        Path other = device("8:16", "sdy");
        Path slaves = Files.createDirectory(device("253:0", "dm-0").resolve("slaves"));
        Files.createSymbolicLink(slaves.resolve("sdx1"), first);
        Files.createSymbolicLink(slaves.resolve("sdy"), other);
        var devices = new BlockDevices(sys);

        assertThat(devices.drivesOf("8:2", "")).containsExactly("sdx");
        assertThat(devices.drivesOf("253:0", "")).containsExactlyInAnyOrder("sdx", "sdy");
        assertThat(devices.drivesOf("0:41", "/dev/sdx2"))
                .as("a btrfs subvolume")
                .containsExactly("sdx");
        assertThat(devices.drivesOf("0:42", "nas:/backups")).containsExactly("0:42");
    }

    @Test
    void aMissingDirectoryIsOnTheDriveOfItsParent() throws IOException {
        assertThat(BlockDevices.OF_HOST.areShared(sys, sys.resolve("a/b"))).isTrue();
    }

    private Path device(String number, String path) throws IOException {
        Path device = Files.createDirectories(sys.resolve("devices").resolve(path));
        Files.createSymbolicLink(
                Files.createDirectories(sys.resolve("dev/block")).resolve(number), device);
        Files.createSymbolicLink(
                Files.createDirectories(sys.resolve("class/block")).resolve(device.getFileName()), device);
        return device;
    }
}
