package io.kvorum.kubelet.image;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Syncs new images to disk and records which ones are durable. The runtime marks an image complete before its files are synced, so after
 * a power failure it starts containers with empty files, and a new pull does not repair them. The record identifies such images after
 * the next boot. Not thread-safe.
 */
public final class ImageSync {
    /** The name of the record in containerd's directory. */
    public static final String FILE = "images-on-disk";

    /** Distinguishes an empty list from an empty file, which only a power failure can leave. */
    private static final String FIRST_LINE = "# images whose files are on the disk";

    private final Path list;
    private final Path unrepaired;
    private final Supplier<Set<String>> images;
    private final Predicate<String> isUnpacked;
    private final Runnable sync;

    /**
     * @param list the file that records the synced images
     * @param unrepaired a file in {@code /run} for the images whose repair failed; they count as unsynced until the next boot
     * @param images the IDs of all images in the runtime
     * @param sync syncs the files of all images to disk, or throws
     */
    public ImageSync(
            Path list, Path unrepaired, Supplier<Set<String>> images, Predicate<String> isUnpacked, Runnable sync) {
        this.list = list;
        this.unrepaired = unrepaired;
        this.images = images;
        this.isUnpacked = isUnpacked;
        this.sync = sync;
    }

    /** Starts the record for a runtime without images. Each new image is unsynced until it is recorded. */
    public static void begin(Path list) {
        write(list, Set.of());
    }

    /** Removes images, given their IDs. */
    public interface Remover {
        void remove(Set<String> ids) throws IOException;
    }

    /** Removes the images that may be incomplete. If that fails, the next boot tries again. */
    public void removeUnsure(Remover remover) throws IOException {
        Set<String> ids = unsure();
        write(unrepaired, ids);
        remover.remove(ids);
        Files.delete(unrepaired);
    }

    /** Syncs new images. */
    public void step() {
        Set<String> now = new HashSet<>(images.get());
        Set<String> before = listed(list).orElse(Set.of());
        listed(unrepaired).ifPresent(now::removeAll);
        // An import lists an image before it writes the files.
        now.removeIf(id -> !before.contains(id) && !isUnpacked.test(id));
        if (!before.containsAll(now)) {
            sync.run();
        }
        if (!before.equals(now)) {
            write(list, now);
        }
    }

    /** The images that a power failure may have left incomplete; empty if there is no record. */
    public Set<String> unsure() {
        return listed(list)
                .map(whole -> {
                    Set<String> unsure = new HashSet<>(images.get());
                    unsure.removeAll(whole);
                    return unsure;
                })
                .orElse(Set.of());
    }

    private static Optional<Set<String>> listed(Path list) {
        if (Files.notExists(list)) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(list, StandardCharsets.ISO_8859_1);
            return lines.isEmpty() || !lines.getFirst().equals(FIRST_LINE)
                    ? Optional.empty()
                    : Optional.of(Set.copyOf(lines.subList(1, lines.size())));
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to read the list of synced images: " + list, failure);
        }
    }

    private static void write(Path list, Set<String> ids) {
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
