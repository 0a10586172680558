package io.kvorum.kubelet.volume;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.http.client.ServerJson;
import io.kvorum.kubelet.desired.SetupFailed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** The local volumes whose writers must not start, because they were filling the disk. They outlast a reboot. Thread-safe. */
public final class VolumeHolds {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeHolds.class);
    private static final int MAX_WRITERS = 100;

    /**
     * @param writers see {@link LocalClaim#writer}
     * @param sizeBytes the size of the claim at the time of the stop
     * @param neededFree the free bytes or inodes at which the hold ends
     * @param cause a clause that names the claim
     */
    public record Hold(
            String path, List<String> writers, long sizeBytes, boolean isOfInodes, long neededFree, String cause) {
        public boolean stops(LocalClaim claim) {
            return claim.path().toString().equals(path)
                    && writers.contains(claim.writer())
                    && claim.sizeBytes() <= sizeBytes;
        }
    }

    record Stored(List<Hold> holds) {}

    private final Path file;
    private final List<Hold> holds;
    /** Belongs to the caller of {@link #save}. */
    private List<Hold> saved;

    VolumeHolds(Path file) {
        this.file = file;
        this.saved = read(file);
        this.holds = new CopyOnWriteArrayList<>(saved);
    }

    private static List<Hold> read(Path file) {
        try {
            return FileDamage.text(file)
                    .map(text -> ServerJson.read(text.getBytes(StandardCharsets.UTF_8), Stored.class))
                    .map(Stored::holds)
                    .orElse(List.of());
        } catch (JacksonException _) {
            LOG.atWarn().addKeyValue("file", file).log("ignoring a damaged list of the volumes that filled the disk");
            return List.of();
        }
    }

    public List<Hold> all() {
        return List.copyOf(holds);
    }

    public Optional<Hold> of(LocalClaim claim) {
        return holds.stream().filter(hold -> hold.stops(claim)).findFirst();
    }

    /** Replaces an earlier hold of the volume, whose most recent writers stay stopped. */
    public void add(Hold next) {
        List<String> writers = Stream.concat(
                        Stream.of(next),
                        holds.stream().filter(other -> other.path().equals(next.path())))
                .flatMap(each -> each.writers().stream())
                .distinct()
                .limit(MAX_WRITERS)
                .toList();
        var hold = new Hold(next.path(), writers, next.sizeBytes(), next.isOfInodes(), next.neededFree(), next.cause());
        holds.addFirst(hold);
        holds.removeIf(other -> other.path().equals(hold.path()) && !other.equals(hold));
    }

    public void release(Predicate<Hold> hasEnded) {
        holds.removeIf(hasEnded);
    }

    void requireNone(LocalClaim claim) {
        of(claim).ifPresent(hold -> {
            throw new SetupFailed(
                    "VolumeFillsDisk",
                    "%s; the pod starts when the disk has free space, or the claim is expanded"
                            .formatted(hold.cause()));
        });
    }

    /** Only one thread calls it. */
    public void save() {
        List<Hold> now = all();
        if (!now.equals(saved)) {
            AtomicFile.write(file, new String(ServerJson.write(new Stored(now)), StandardCharsets.UTF_8), "rw-------");
            saved = now;
        }
    }
}
