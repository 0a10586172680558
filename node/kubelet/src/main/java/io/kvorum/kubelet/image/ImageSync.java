package io.kvorum.kubelet.image;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Knows which images are on the disk for sure. The runtime notes an image as complete before its files are written: after a
 * power cut it starts containers with empty programs, and pulling the image again mends nothing. So new ones are written
 * soon after they came, and what was not can be told after the machine's next start. One thread at a time.
 */
public final class ImageSync {
    /** An empty file, which only a power cut can leave, says nothing. */
    private static final String FIRST_LINE = "# images whose files are on the disk";

    private final Path list;
    private final Supplier<Set<String>> images;
    private final Runnable sync;
    private Optional<Set<String>> synced = Optional.empty();

    /**
     * @param list where those are noted that are on the disk
     * @param images the ids of those that the runtime has, however they came
     * @param sync writes the files of all to the disk, and throws when it cannot
     */
    public ImageSync(Path list, Supplier<Set<String>> images, Runnable sync) {
        this.list = list;
        this.images = images;
        this.sync = sync;
    }

    /** For a runtime that has no image yet: each that comes is unsure until it is written. */
    public void begin() {
        write(Set.of());
    }

    /** Writes what is new. */
    public void step() {
        Set<String> now = Set.copyOf(images.get());
        Set<String> before = synced.or(this::listed).orElse(Set.of());
        if (!before.containsAll(now)) {
            sync.run();
        }
        if (!before.equals(now)) {
            write(now);
        }
        synced = Optional.of(now);
    }

    /** Images that may not be whole if the machine has lost its power since; none where nothing was noted. */
    public Set<String> unsure() {
        return listed().map(whole -> {
                    Set<String> unsure = new HashSet<>(images.get());
                    unsure.removeAll(whole);
                    return unsure;
                })
                .orElse(Set.of());
    }

    private Optional<Set<String>> listed() {
        if (Files.notExists(list)) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(list);
            return lines.isEmpty() || !lines.getFirst().equals(FIRST_LINE)
                    ? Optional.empty()
                    : Optional.of(Set.copyOf(lines.subList(1, lines.size())));
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to read the list of synced images: " + list, failure);
        }
    }

    private void write(Set<String> ids) {
        StringBuilder text = new StringBuilder(FIRST_LINE).append('\n');
        new TreeSet<>(ids).forEach(id -> text.append(id).append('\n'));
        try {
            Files.createDirectories(list.getParent());
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to write the list of synced images: " + list, failure);
        }
        AtomicFile.write(list, text.toString(), "rw-r--r--");
    }
}
