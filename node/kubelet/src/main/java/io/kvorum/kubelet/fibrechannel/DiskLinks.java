package io.kvorum.kubelet.fibrechannel;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds disks by their udev links. Thread-safe; blocks. */
final class DiskLinks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskLinks.class);
    private static final String IDENTIFIED = "scsi-";
    /** The link prefix of multipath devices. */
    private static final String JOINED = "dm-uuid-mpath-";

    private final Path links;
    private final Path hosts;

    /**
     * @param links udev's {@code /dev/disk}
     * @param classes the kernel's {@code /sys/class}
     */
    DiskLinks(Path links, Path classes) {
        this.links = links;
        this.hosts = classes.resolve("scsi_host");
    }

    /**
     * The devices of the disk with this name, such as {@code sda}: one for each path to it.
     *
     * @param name a name of a {@link FibreChannelDisk}
     */
    List<String> devices(String name) throws IOException {
        List<Path> found = new ArrayList<>();
        if (name.startsWith(IDENTIFIED)) {
            Path identified = links.resolve("by-id");
            found.add(identified.resolve(name));
            found.add(identified.resolve(JOINED + name.substring(IDENTIFIED.length())));
        } else {
            Path ways = links.resolve("by-path");
            Directories.names(ways).stream()
                    .filter(way -> way.endsWith("-" + name))
                    .forEach(way -> found.add(ways.resolve(way)));
        }
        Set<String> devices = new TreeSet<>();
        for (Path link : found) {
            device(link).ifPresent(devices::add);
        }
        return List.copyOf(devices);
    }

    /** Returns the device that a udev link points to; empty if there is none or the disk has just been removed. */
    private static Optional<String> device(Path link) throws IOException {
        try {
            return Optional.of(link.toRealPath().getFileName().toString());
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /** Rescans the SCSI hosts for new disks. Their udev links appear shortly afterwards. */
    void scan() throws IOException {
        for (String host : Directories.names(hosts)) {
            try {
                // All channels, targets and LUNs.
                Files.writeString(hosts.resolve(host).resolve("scan"), "- - -", StandardOpenOption.WRITE);
            } catch (IOException failure) { // The disk may be on another SCSI host.
                LOG.atWarn()
                        .addKeyValue("host", host)
                        .addKeyValue("why", failure.getMessage())
                        .log("failed to rescan a SCSI host");
            }
        }
    }
}
