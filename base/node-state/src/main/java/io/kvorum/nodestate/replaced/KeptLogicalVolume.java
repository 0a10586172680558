package io.kvorum.nodestate.replaced;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.CommandFailed;
import io.kvorum.process.Lvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The LVM logical volume of a kept replicated copy, whose entry has only a link to it. Thread-safe. */
public record KeptLogicalVolume(String group, String name) {
    private static final Pattern DEVICE = Pattern.compile("/dev/(\\w[-\\w.+]*)/(kvorum_\\w+_data)");

    /** Returns empty for any other entry. Pods write the content of those in other directories, so a link there means nothing. */
    public static Optional<KeptLogicalVolume> of(KeptEntry entry, ReplacedData store) {
        Path copies = NodeFile.REPLICATED_VOLUMES.in(store.dataDirectory()).resolve(ReplacedData.DIRECTORY);
        try {
            return Optional.of(DEVICE.matcher(
                            Files.readSymbolicLink(entry.path().resolve("data")).toString()))
                    .filter(Matcher::matches)
                    .filter(_ -> entry.path().startsWith(copies))
                    .map(device -> new KeptLogicalVolume(device.group(1), device.group(2)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    public Path device() {
        return Path.of("/dev", group, name);
    }

    /** Creates the device, which is missing after a reboot of a host that does not activate the volume group. */
    public void activate() {
        if (!Files.exists(device())) {
            Lvm.run("lvchange", "--activate=y", device());
        }
    }

    /** Returns 0 if it no longer exists. */
    public long bytes() {
        return Lvm.volumeBytes(group, name);
    }

    /** Leaves it if its volume group is absent, so that a removed disk does not block the expiry of other data. */
    void remove() throws IOException {
        try {
            if (Lvm.freeBytes().containsKey(group) && bytes() > 0) {
                Lvm.run("lvremove", "--yes", device());
            }
        } catch (CommandFailed e) {
            throw new IOException("failed to remove the logical volume %s: %s".formatted(device(), e.getMessage()), e);
        }
    }
}
