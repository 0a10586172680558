package io.kvorum.replication;

import java.nio.file.Path;

/**
 * The paths through which a node's pods reach replicated volumes. Pure functions.
 *
 * <p>A volume's link leads to its file system only while pods may use it. Otherwise its target is the reason, which does not exist as a file, so
 * that the container runtime cannot create an empty directory in the volume's place.
 */
public final class VolumePaths {
    public static final Path RUN = Path.of("/run/kvorum-volumes");
    public static final Path LINKS = RUN.resolve("by-name");
    /** The pods' directory in the file system, which keeps lost+found and the temporary files of restores from them. */
    public static final String DATA = "data";

    private VolumePaths() {}

    public static Path link(String volume) {
        return LINKS.resolve(volume);
    }

    public static Path data(String volume) {
        return link(volume).resolve(DATA);
    }
}
