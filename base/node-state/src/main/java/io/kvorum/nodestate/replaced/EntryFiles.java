package io.kvorum.nodestate.replaced;

import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The format of a directory {@code .replaced}. The data is {@code NAME}, and its description {@code .NAME.json}, so that both stay
 * together if the disk moves. Data without a readable description starts its time again. Stateless.
 */
final class EntryFiles {
    private static final String SUFFIX = ".json";

    private record Description(Origin origin, Instant time, int hours, long bytes, long inodes) {}

    private EntryFiles() {}

    static List<KeptEntry> list(Path directory) throws IOException {
        List<KeptEntry> entries = new ArrayList<>();
        for (String name : Directories.names(directory)) {
            if (!name.startsWith(".")) {
                read(directory.resolve(name)).ifPresent(entries::add);
            }
        }
        return entries;
    }

    /** Returns empty if the data does not exist. */
    static Optional<KeptEntry> read(Path data) throws IOException {
        FileTime moved;
        try {
            moved = (FileTime) Files.getAttribute(data, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
        Description found = ChecksummedFile.read(descriptionOf(data))
                .flatMap(EntryFiles::parse)
                .orElseGet(() -> new Description(Origin.of(data), moved.toInstant(), 0, 0, 0));
        return Optional.of(
                new KeptEntry(data, found.origin(), found.time(), found.hours(), found.bytes(), found.inodes()));
    }

    private static Optional<Description> parse(String text) {
        try {
            return Optional.of(JsonMapper.shared().readValue(text, Description.class));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** Returns false if the disk takes no writes; the data is kept nevertheless. */
    static boolean tryWrite(KeptEntry entry) {
        var description = new Description(entry.origin(), entry.time(), entry.hours(), entry.bytes(), entry.inodes());
        try {
            ChecksummedFile.write(
                    descriptionOf(entry.path()), JsonMapper.shared().writeValueAsString(description));
            return true;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    static Path descriptionOf(Path data) {
        return data.resolveSibling("." + data.getFileName() + SUFFIX);
    }

    static Path holdOf(Path data) {
        return data.resolveSibling("." + data.getFileName() + ".held");
    }

    /** Returns the files that interrupted operations have left, or that operations in progress use. */
    static List<Path> strays(Path directory) throws IOException {
        List<String> names = Directories.names(directory);
        return names.stream()
                .filter(name -> name.startsWith("."))
                .filter(name -> !name.endsWith(SUFFIX)
                        || !Files.exists(
                                directory.resolve(name.substring(1, Math.max(1, name.length() - SUFFIX.length()))),
                                LinkOption.NOFOLLOW_LINKS))
                .map(directory::resolve)
                .toList();
    }
}
