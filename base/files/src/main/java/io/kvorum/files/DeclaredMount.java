package io.kvorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A mount point that the administrator has declared in {@code /etc/fstab} or in a mount unit. */
record DeclaredMount(Path point, Path file) {
    private static final int MAX_DEPTH = 8;

    static List<DeclaredMount> in(Path etc) {
        Path fstab = etc.resolve("fstab");
        Stream<DeclaredMount> listed = HostMounts.lines(fstab)
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > 1 && !fields[0].startsWith("#"))
                .flatMap(fields -> HostMounts.path(fields[1]).stream())
                .map(point -> new DeclaredMount(point, fstab));
        return Stream.concat(listed, units(etc.resolve("systemd/system")).flatMap(DeclaredMount::inUnit))
                .toList();
    }

    private static Stream<Path> units(Path directory) {
        try {
            return Directories.names(directory).stream()
                    .filter(name -> name.endsWith(".mount"))
                    .map(directory::resolve);
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    private static Stream<DeclaredMount> inUnit(Path unit) {
        return HostMounts.lines(unit)
                .map(line -> line.strip().split("\\s*=\\s*", 2))
                .filter(setting -> setting.length == 2 && setting[0].equals("Where"))
                .flatMap(setting -> HostMounts.path(setting[1]).stream())
                .map(point -> new DeclaredMount(point, unit));
    }

    /** Returns it with the path that the mount table would have. */
    DeclaredMount at(HostMounts mounts) {
        return new DeclaredMount(mounts.locate(point).real(), file);
    }

    /** Files below the mount point show that the host is used without that disk, so the declaration is obsolete or premature. */
    boolean isEmpty() {
        try (Stream<Path> files = Files.find(point, MAX_DEPTH, (_, attributes) -> attributes.isRegularFile())) {
            return files.findAny().isEmpty();
        } catch (NoSuchFileException _) {
            return true;
        } catch (IOException | UncheckedIOException _) {
            return false; // Only root can read the data directory.
        }
    }
}
