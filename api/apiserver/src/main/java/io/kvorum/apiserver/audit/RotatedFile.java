package io.kvorum.apiserver.audit;

import io.kvorum.files.DataMount;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log file that is rotated when full, and readable only by root. Backups have upstream's names, such as {@code
 * audit-2026-05-01T10-00-00.000.log}, so that retention also covers files from before a migration. Not thread-safe.
 */
final class RotatedFile extends OutputStream {
    private static final Logger log = LoggerFactory.getLogger(RotatedFile.class);
    private static final Set<PosixFilePermission> OWN_DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> OWN_FILE = PosixFilePermissions.fromString("rw-------");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String COMPRESSED = ".gz";
    private static final Duration DISK_CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * Rotation and retention limits.
     *
     * @param maxBytes maximum size of one file
     * @param maxKept maximum number of backups; 0 for no limit
     * @param longest maximum age of a backup; zero for no limit
     * @param isCompressed whether backups are compressed
     */
    record Bounds(long maxBytes, int maxKept, Duration longest, boolean isCompressed) {}

    private record Kept(Path file, Instant at) {}

    private final Path file;
    private final Bounds bounds;
    private final InstantSource clock;
    private @Nullable OutputStream out;
    private long size;
    private long nextCheckNanos = System.nanoTime();
    private DataMount.@Nullable NotMounted unmounted;

    /** @throws IOException if the file cannot be written although its disk is mounted */
    RotatedFile(Path file, Bounds bounds, InstantSource clock) throws IOException {
        this.file = file.toAbsolutePath();
        this.bounds = bounds;
        this.clock = clock;
        try {
            requireDisk();
            this.out = open();
            tidyAside();
        } catch (DataMount.NotMounted e) {
            log.atError()
                    .addKeyValue("reason", e.getMessage())
                    .log("dropping audit events until their disk is mounted");
        }
    }

    private OutputStream open() throws IOException {
        Path directory = file.getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWN_DIRECTORY));
        }
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(OWN_FILE));
        }
        size = Files.size(file);
        return Files.newOutputStream(file, StandardOpenOption.APPEND);
    }

    /** Reads the mount table at most once in a second. Closes the file when its disk has gone, so that it is opened again. */
    private void requireDisk() throws IOException {
        if (System.nanoTime() - nextCheckNanos >= 0) {
            nextCheckNanos = System.nanoTime() + DISK_CHECK_INTERVAL.toNanos();
            unmounted = null;
            try {
                DataMount.OF_HOST.require(DataMount.directoryOf(file));
            } catch (DataMount.NotMounted e) {
                unmounted = e;
                close();
            }
        }
        if (unmounted != null) {
            throw unmounted;
        }
    }

    @Override
    public void write(int next) throws IOException {
        write(new byte[] {(byte) next}, 0, 1);
    }

    /** Writes the lines to one file; rotation never splits them. */
    @Override
    public void write(byte[] lines, int offset, int length) throws IOException {
        requireDisk();
        if (size > 0 && size + length > bounds.maxBytes()) {
            setAside();
        }
        if (out == null) {
            out = open();
        }
        out.write(lines, offset, length);
        size += length;
    }

    private void setAside() throws IOException {
        close();
        Path aside = named(clock.instant());
        for (Instant next = clock.instant(); Files.exists(aside); next = next.plusMillis(1)) {
            aside = named(next);
        }
        // An administrator may have deleted the log file to free disk space.
        if (Files.exists(file)) {
            Files.move(file, aside);
        }
        size = 0;
        tidyAside();
    }

    private Path named(Instant at) {
        return file.resolveSibling(prefix() + TIME.format(at) + suffix());
    }

    private String prefix() {
        String name = String.valueOf(file.getFileName());
        return name.substring(0, name.length() - suffix().length()) + "-";
    }

    private String suffix() {
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.');
        return dot < 0 ? "" : name.substring(dot);
    }

    /** Deletes and compresses old backups in the background, so that logging does not wait. */
    private void tidyAside() {
        Instant now = clock.instant();
        Threads.startPlatform("audit-log-rotation", () -> {
            try {
                tidy(now);
            } catch (IOException e) {
                log.atWarn().addKeyValue("file", file).addKeyValue("reason", e).log("failed to delete old audit logs");
            }
        });
    }

    private void tidy(Instant now) throws IOException {
        synchronized (bounds) {
            List<Path> plain = new ArrayList<>();
            List<Kept> kept = kept();
            for (int i = 0; i < kept.size(); i++) {
                Kept each = kept.get(i);
                boolean isTooMany = bounds.maxKept() > 0 && i >= bounds.maxKept();
                boolean isTooOld = bounds.longest().isPositive()
                        && each.at().plus(bounds.longest()).isBefore(now);
                if (isTooMany || isTooOld) {
                    Files.deleteIfExists(each.file());
                } else if (!each.file().toString().endsWith(COMPRESSED)) {
                    plain.add(each.file());
                }
            }
            // Compress last, because it needs the disk space that the deletions freed.
            if (bounds.isCompressed()) {
                for (Path each : plain) {
                    compress(each);
                }
            }
        }
    }

    /** Returns the rotated files, newest first. */
    private List<Kept> kept() throws IOException {
        try (Stream<Path> files = Files.list(file.resolveSibling("."))) {
            return files.flatMap(each ->
                            time(String.valueOf(each.getFileName())).stream().map(at -> new Kept(each, at)))
                    .sorted(Comparator.comparing(Kept::at).reversed())
                    .toList();
        }
    }

    /** Returns the rotation time in a backup's name; empty for any other file. */
    private Optional<Instant> time(String name) {
        String plain = name.endsWith(COMPRESSED) ? name.substring(0, name.length() - COMPRESSED.length()) : name;
        boolean isOurs = plain.startsWith(prefix())
                && plain.endsWith(suffix())
                && plain.length() > prefix().length() + suffix().length();
        try {
            return isOurs
                    ? Optional.of(TIME.parse(
                            plain.substring(prefix().length(), plain.length() - suffix().length()), Instant::from))
                    : Optional.empty();
        } catch (DateTimeParseException another) {
            return Optional.empty();
        }
    }

    /** Compresses a rotated file. An existing compressed file is left over from an interrupted attempt. */
    private static void compress(Path plain) throws IOException {
        Path part = plain.resolveSibling(plain.getFileName() + ".part");
        Files.deleteIfExists(part);
        Files.createFile(part, PosixFilePermissions.asFileAttribute(OWN_FILE));
        try {
            try (InputStream in = Files.newInputStream(plain);
                    OutputStream out = new GZIPOutputStream(Files.newOutputStream(part), 1 << 16)) {
                in.transferTo(out);
            }
            Files.move(
                    part, plain.resolveSibling(plain.getFileName() + COMPRESSED), StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(part);
        }
        Files.delete(plain);
    }

    @Override
    public void close() throws IOException {
        OutputStream open = out;
        out = null;
        if (open != null) {
            open.close();
        }
    }
}
