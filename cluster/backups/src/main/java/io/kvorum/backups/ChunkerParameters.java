package io.kvorum.backups;

import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.model.task.Threads;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Creates a volume's repository with the chunker parameters that it has in the farthest other target. With different ones, the first copy to
 * that target would upload all large files again. Thread-safe.
 */
final class ChunkerParameters {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final BackupContext context;
    private final BackupTarget target;
    private final Set<BackupTarget> unavailable = ConcurrentHashMap.newKeySet();

    ChunkerParameters(BackupContext context, BackupTarget target) {
        this.context = context;
        this.target = target;
    }

    /** Makes the repository ready for writing. If no other target responds in time, a new one gets its own parameters. */
    void prepare(Restic restic, SavedVolume volume) throws IOException, InterruptedException {
        List<BackupTarget> others = context.settings().targets().stream()
                .filter(other -> !other.equals(target)
                        && !unavailable.contains(other)
                        && context.state(other).peek().volumes().containsKey(volume.name()))
                .sorted(Comparator.comparingInt(BackupTarget::distance).reversed())
                .toList();
        for (BackupTarget other : others) {
            if (restic.files().size("config").isEmpty() && !succeedsInTime(() -> createLike(other, restic, volume))) {
                unavailable.add(other);
            }
        }
        context.setup().prepare(restic);
    }

    /**
     * Returns true if a copy would store the volume's large files a second time, because the destination has other parameters and has only
     * had backups directly from the node.
     */
    static boolean wouldDuplicate(Restic source, Restic destination) throws IOException, InterruptedException {
        return destination.files().size("config").isPresent()
                && !destination.files().list("snapshots").isEmpty()
                && linesWith(
                                "\"original\"",
                                destination.command("snapshots", "--latest=1", "--group-by=paths", "--no-lock"))
                        .isEmpty()
                && !polynomial(source).equals(polynomial(destination));
    }

    private static List<String> polynomial(Restic restic) throws IOException, InterruptedException {
        return linesWith("chunker_polynomial", restic.command("cat", "config", "--no-lock"));
    }

    private static List<String> linesWith(String text, ResticCommand command) throws IOException, InterruptedException {
        List<String> found = new ArrayList<>();
        command.onLine(line -> {
                    if (found.isEmpty() && line.contains(text)) {
                        found.add(line);
                    }
                })
                .run();
        return found;
    }

    private boolean createLike(BackupTarget other, Restic restic, SavedVolume volume)
            throws IOException, InterruptedException {
        try (OpenTarget open = context.targets().open(other)) {
            for (Location location : open.locations()) {
                if (location.has(volume.repository() + "/config")) {
                    context.setup().prepareLike(restic, open.restic(location, volume.repository(), volume.password()));
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean succeedsInTime(Callable<Boolean> task) throws InterruptedException {
        try (ExecutorService thread = Executors.newThreadPerTaskExecutor(Threads.virtual("backup-chunker"))) {
            return thread.invokeAll(List.of(task), LIMIT.toSeconds(), TimeUnit.SECONDS)
                            .getFirst()
                            .state()
                    == Future.State.SUCCESS;
        }
    }
}
