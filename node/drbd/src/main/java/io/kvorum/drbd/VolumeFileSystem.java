package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.linux.BlockDevices;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.locks.LockSupport;

/** The ext4 file system on a DRBD device. Only child processes access it, because a thread that waits for frozen I/O keeps a process from exiting. */
record VolumeFileSystem(String volume, DrbdDevice device) {
    /** The lowest exit status of e2fsck with which errors remain. */
    private static final int UNCORRECTED = 4;

    private static final Duration RELEASE_LIMIT = Duration.ofSeconds(30);

    private static final String FILL = """
            cd "$2"
            if [ ! -d data ]; then
              rm -rf .incoming-*
              cp -a "$1/." ".incoming-$$"
              sync -f .
              mv -T ".incoming-$$" data
            fi
            sync -f .
            """;

    DeviceUsers users() {
        return new DeviceUsers(device.minor());
    }

    boolean isMounted() throws IOException {
        return users().hostMounts().stream()
                .anyMatch(mount -> mount.point().equals(mountPoint().toString()));
    }

    /** Returns true if ext4 has recorded an error, after which it is read-only. */
    boolean hasErrors() throws IOException {
        try {
            return !Files.readString(Path.of("/sys/fs/ext4/drbd%d/errors_count".formatted(device.minor())))
                    .strip()
                    .equals("0");
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Ends all use of the file system, so that the next {@link #mount} checks it. */
    void release() throws IOException {
        unmount();
        users().kill();
        long start = System.nanoTime();
        while (BlockDevices.isHeld(device.path())) {
            if (System.nanoTime() - start > RELEASE_LIMIT.toNanos()) {
                throw new IOException("a process on the host still uses %s".formatted(device.path()));
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    /**
     * Creates the file system, unless one has been in use: a record that was restored without notice may be older than it.
     *
     * @param isEmpty false if a restore or migration creates the pods' directory
     */
    void format(boolean isEmpty) throws IOException {
        if (hasBeenMounted(device.path())) {
            return;
        }
        Path content = Files.createDirectories(VolumePaths.RUN.resolve(isEmpty ? "with-data" : "without-data"));
        if (isEmpty) {
            Files.setPosixFilePermissions(
                    Files.createDirectories(content.resolve(VolumePaths.DATA)),
                    PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        HostPrograms.slow(
                        "mkfs.ext4",
                        "-qF",
                        "-m0",
                        "-b4096",
                        "-Tdefault",
                        "-d",
                        content,
                        "-E",
                        "nodiscard,lazy_itable_init=1,lazy_journal_init=" + (device.isZeroed() ? 1 : 0),
                        device.path())
                .runOrThrow();
    }

    /** Reads the last mount time, the mount count and the magic number of an ext4 superblock. */
    static boolean hasBeenMounted(Path image) {
        String hex = HostPrograms.slow("od", "-An", "-v", "-tx1", "-j1024", "-N64", image)
                .runOrThrow()
                .replaceAll("\\s", "");
        ByteBuffer superblock = ByteBuffer.wrap(HexFormat.of().parseHex(hex)).order(ByteOrder.LITTLE_ENDIAN);
        return superblock.getShort(0x38) == (short) 0xEF53
                && (superblock.getInt(0x2C) != 0 || superblock.getShort(0x34) != 0);
    }

    void mount() throws IOException {
        if (!BlockDevices.isHeld(device.path())) {
            Command check = HostPrograms.slow("e2fsck", "-p", device.path());
            Command.Outcome outcome = check.run();
            if (outcome.exitCode() >= UNCORRECTED) {
                throw new IOException("the file system is damaged; run e2fsck %s: %s"
                        .formatted(device.path(), outcome.errors().strip()));
            }
        }
        // With _netdev, systemd unmounts before it stops the network. Zeroing the inode tables would punch holes into a
        // file.
        HostPrograms.slow(
                        "mount",
                        "-t",
                        "ext4",
                        "-o",
                        "_netdev,nodev,errors=remount-ro" + (device.isZeroed() ? ",noinit_itable" : ""),
                        device.path(),
                        Files.createDirectories(mountPoint()))
                .runOrThrow();
    }

    /** Lets this node list and expire the data that a restore on another one has kept inside the volume. */
    void registerKeptData(ReplacedData store) {
        if (HostPrograms.slow("test", "-d", mountPoint().resolve(ReplacedData.DIRECTORY))
                .run()
                .succeeded()) {
            store.register(mountPoint());
        }
    }

    void unmount() throws IOException {
        for (DeviceUsers.Mount mount : users().hostMounts().reversed()) {
            if (users().hostMounts().contains(mount)) {
                HostPrograms.quick("umount", "--lazy", "--no-canonicalize", mount.point())
                        .runOrThrow();
            }
        }
        // This also unmounts it in the namespaces that have copied the host's mounts.
        if (Files.exists(mountPoint())) {
            HostPrograms.run("rmdir", mountPoint());
        }
    }

    void expand() {
        HostPrograms.slow("resize2fs", device.path()).runOrThrow();
    }

    void fill(Path source) throws IOException {
        Command.Outcome outcome =
                HostPrograms.slow("sh", "-ec", FILL, "sh", source, mountPoint()).run();
        if (!outcome.succeeded()) {
            throw new IOException(outcome.errors().lines().findFirst().orElse("exit status " + outcome.exitCode()));
        }
    }

    /** Lets pods use the volume; see {@link VolumePaths}. */
    void publish() throws IOException {
        link(mountPoint());
    }

    void withdraw(String reason) throws IOException {
        link(Path.of("is unavailable: " + reason));
    }

    private void link(Path target) throws IOException {
        Path link = VolumePaths.link(volume);
        if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target)) {
            AtomicFile.link(link, target);
        }
    }

    private Path mountPoint() {
        return VolumePaths.RUN.resolve("mounts/" + device.minor());
    }
}
