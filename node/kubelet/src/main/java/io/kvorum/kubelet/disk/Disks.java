package io.kvorum.kubelet.disk;

import io.kvorum.kubelet.linux.BlockDevices;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Formats, checks and resizes the file systems of block devices with the host's tools. Thread-safe; blocks. */
public class Disks {
    private static final Logger LOG = LoggerFactory.getLogger(Disks.class);
    private static final Duration QUICK = Duration.ofSeconds(30);
    /** Creating or checking a file system on a large disk is slow. */
    private static final Duration SLOW = Duration.ofMinutes(10);
    /** The exit status of blkid(8) if it recognizes nothing on the disk. */
    private static final int BLANK = 2;
    /** The exit status of fsck(8) if errors remain. */
    private static final int DAMAGED = 4;

    private static final int LOOKED_AT_BYTES = 1 << 20;
    private static final int LOOK_MILLIS = 100;
    private static final Path BLOCK = Path.of("/sys/class/block");

    /**
     * Selects the device to use among several paths to one disk. Without multipathd, selects the path that is already in use, because
     * the kernel treats each path as a separate disk, and mounting two of them corrupts the file system.
     */
    public Optional<Path> disk(List<String> devices) throws IOException {
        SortedSet<Path> ways = new TreeSet<>();
        for (String device : devices) {
            ways.add(whole(device));
        }
        if (ways.size() > 1) {
            for (Path way : ways) {
                if (isAnyHeld(List.of(way.getFileName().toString()))) {
                    return Optional.of(way);
                }
            }
        }
        return ways.stream().findFirst();
    }

    /** The multipath device that contains this path, if any. */
    public Path whole(String device) throws IOException {
        for (String holder : holders(device)) {
            Path uuid = BLOCK.resolve(holder).resolve("dm/uuid");
            if (Files.exists(uuid) && Files.readString(uuid).startsWith("mpath-")) {
                return Path.of("/dev", holder);
            }
        }
        return Path.of("/dev", device);
    }

    private static List<String> holders(String device) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(BLOCK.resolve(device).resolve("holders"))) {
            found.forEach(each -> names.add(each.getFileName().toString()));
        }
        return names;
    }

    /** @param place an empty directory */
    public void mount(Path device, FileSystem wanted, Path place, Mounts mounts) {
        prepare(device, wanted.type(), wanted.readOnly());
        List<String> options = new ArrayList<>(wanted.mountOptions());
        if (wanted.readOnly()) {
            options.add("ro");
        }
        mounts.mountDisk(wanted.type(), device, place, options);
        if (!wanted.readOnly()) {
            grow(device, wanted.type(), place);
        }
    }

    /** Formats a blank disk, or checks its existing file system. */
    protected void prepare(Path device, String type, boolean readOnly) {
        askForSize(device);
        forgetWhatWasRead(device);
        Command.Outcome found = Command.of(
                        QUICK, "blkid", "-p", "-s", "TYPE", "-s", "PTTYPE", "-o", "export", device.toString())
                .run();
        if (found.exitCode() == BLANK) {
            requireBlank(device, readOnly);
            List<String> words = new ArrayList<>(List.of("mkfs." + type));
            if (type.startsWith("ext")) {
                words.addAll(List.of("-F", "-m0"));
            }
            words.add(device.toString());
            new Command(words, "", SLOW).runOrThrow();
        } else if (found.exitCode() != 0) {
            throw new DiskFailed("failed to detect the contents of disk %s: %s"
                    .formatted(device, found.errors().strip()));
        } else if (!readOnly && !BlockDevices.isHeld(device)) { // Another pod may be using the disk.
            Command.Outcome check =
                    Command.of(SLOW, "fsck", "-a", device.toString()).run();
            if ((check.exitCode() & DAMAGED) != 0) {
                throw new DiskFailed("the file system on %s is corrupt; repair it with fsck: %s"
                        .formatted(device, check.output().strip()));
            }
        }
    }

    /**
     * Makes the kernel rescan the size of a SCSI disk. The kernel otherwise reads the size only once, and the disk may have grown since
     * then.
     */
    private static void askForSize(Path device) {
        Path ask = BLOCK.resolve(device.getFileName()).resolve("device/rescan");
        try {
            if (Files.exists(ask)) {
                Files.writeString(ask, "1", StandardOpenOption.WRITE);
            }
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("device", device)
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to rescan the size of a disk");
        }
    }

    /**
     * Discards the kernel's cached blocks of a disk that is not in use. The kernel keeps them while any process has the disk open, so a
     * disk that another node has formatted in the meantime would still look blank.
     */
    private static void forgetWhatWasRead(Path device) {
        if (!BlockDevices.isHeld(device)) {
            Command.of(QUICK, "blockdev", "--flushbufs", device.toString()).runOrThrow();
        }
    }

    /** Expands a mounted file system to the size of its disk. A failure does not prevent the pod from starting. */
    protected void grow(Path device, String type, Path place) {
        List<String> words = switch (type) {
            case "ext3", "ext4" -> List.of("resize2fs", device.toString());
            case "xfs" -> List.of("xfs_growfs", "-d", place.toString());
            default -> List.of();
        };
        if (words.isEmpty()) {
            return;
        }
        try {
            new Command(words, "", SLOW).runOrThrow();
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("device", device)
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to expand a file system to the size of its disk");
        }
    }

    /**
     * Throws unless the volume is writable and the disk starts with only zeros. blkid(8) returns the same status for a blank disk, an
     * unreadable disk and unrecognized data.
     */
    private static void requireBlank(Path device, boolean readOnly) {
        if (readOnly) {
            throw new DiskFailed("the disk is unformatted and the volume is read-only");
        }
        try (InputStream disk = Files.newInputStream(device)) {
            for (byte each : disk.readNBytes(LOOKED_AT_BYTES)) {
                if (each != 0) {
                    throw new DiskFailed(
                            "the disk contains data but no file system; if the data is not needed, run wipefs and mkfs on %s"
                                    .formatted(device));
                }
            }
        } catch (IOException unreadable) {
            throw new DiskFailed("failed to read the disk: " + unreadable.getMessage());
        }
    }

    /**
     * Waits until unmounted file systems are flushed to the disks.
     *
     * @return false if a process still has files open on these file systems after the timeout
     */
    public boolean awaitWritten(List<String> devices, Duration timeout) throws IOException, InterruptedException {
        long until = System.nanoTime() + timeout.toNanos();
        while (isAnyHeld(devices)) {
            if (System.nanoTime() > until) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        return true;
    }

    /**
     * Returns true if the kernel still uses any of the devices. An unmounted file system stays active while a file is open, and flushes
     * its data when that file is closed.
     */
    public boolean isAnyHeld(List<String> devices) throws IOException {
        for (String device : devices) {
            if (BlockDevices.isHeld(whole(device))) {
                return true;
            }
        }
        return false;
    }

    public boolean isAnyMounted(List<String> devices) throws IOException {
        Set<String> mounted = new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 4)[2])
                .collect(Collectors.toSet());
        for (String device : devices) {
            List<String> all = new ArrayList<>(holders(device));
            all.add(device);
            try (DirectoryStream<Path> partitions = Files.newDirectoryStream(BLOCK.resolve(device), device + "*")) {
                partitions.forEach(each -> all.add(each.getFileName().toString()));
            }
            for (String each : all) {
                if (mounted.contains(
                        Files.readString(BLOCK.resolve(each).resolve("dev")).strip())) {
                    return true;
                }
            }
        }
        return false;
    }
}
