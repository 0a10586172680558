package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticFailed;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the fewest old backups whose deletion makes room for the volumes that a full target has rejected. Changes nothing. */
public record SpaceRecovery(BackupCatalogue catalogue) {
    private static final Pattern TOTAL = Pattern.compile("total prune: +\\d+ blobs / ([\\d.]+) ([KMGT]?)i?B");

    /** Returns the bytes that deleting the first candidates frees. It does not decrease with their number. */
    public interface Gain {
        long of(int count) throws IOException, InterruptedException;
    }

    /**
     * @param failed the newest backup
     * @param candidates in the order in which they give way
     * @return empty if no deletion is needed, or none makes room
     */
    public List<BackupManifest> select(BackupManifest failed, List<BackupManifest> candidates)
            throws IOException, InterruptedException {
        int count = 0;
        for (Location location : catalogue.target().writable()) {
            long needed = 0;
            for (SavedVolume volume : failed.volumes()) {
                needed += volume.neededBytes() > 0 && location.has(volume.repository() + "/config")
                        ? volume.neededBytes()
                        : 0;
            }
            if (needed > 0 && catalogue.isComplete(location)) {
                Gain gain = gain(location, failed.cluster(), candidates);
                count = Math.max(count, fewest(needed - location.freeBytes(), candidates.size(), gain));
            }
        }
        return candidates.subList(0, count);
    }

    /** Includes the remains of rejected uploads. It measures each count once, and finds nothing where a prune would not run. */
    public Gain gain(Location location, String cluster, List<BackupManifest> candidates) {
        Map<Integer, Long> known = new HashMap<>();
        return count -> {
            if (!known.containsKey(count) && catalogue.isComplete(location)) {
                known.put(count, freedBytes(location, cluster, candidates.subList(0, count)));
            }
            return known.getOrDefault(count, 0L);
        };
    }

    /** Returns the smallest number of candidates that frees the missing bytes, or 0 if all of them do not. */
    public static int fewest(long missingBytes, int candidates, Gain gain) throws IOException, InterruptedException {
        if (missingBytes <= 0 || gain.of(candidates) < missingBytes) {
            return 0;
        }
        int low = 0;
        int high = candidates;
        while (low < high) {
            int middle = (low + high) / 2;
            if (gain.of(middle) >= missingBytes) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    private long freedBytes(Location location, String cluster, List<BackupManifest> dropped)
            throws IOException, InterruptedException {
        Map<String, List<SavedVolume>> kept = BackupPruner.byRepository(catalogue.backups().stream()
                .filter(each -> !dropped.contains(each))
                .toList());
        long bytes = 0;
        for (String repository :
                BackupPruner.byRepository(catalogue.backupsOf(cluster)).keySet()) {
            List<SavedVolume> volumes = kept.getOrDefault(repository, List.of());
            if (volumes.isEmpty()) {
                bytes += location.repository(repository).list("data").stream()
                        .mapToLong(RepositoryFiles.Entry::size)
                        .sum();
            } else if (location.has(repository + "/config")) {
                bytes += unusedBytes(
                        catalogue
                                .target()
                                .restic(location, repository, volumes.getFirst().password()),
                        volumes.stream().map(each -> each.result().snapshot()).collect(Collectors.toSet()));
            }
        }
        return bytes;
    }

    /** Counts only whole packs, because a full disk has no room for repacking. */
    private static long unusedBytes(Restic restic, Set<String> snapshots) throws IOException, InterruptedException {
        var bytes = new AtomicLong();
        try {
            restic.withFiles(new Subtree(restic.files(), "") {
                        @Override
                        public List<RepositoryFiles.Entry> list(String directory) throws IOException {
                            return super.list(directory).stream()
                                    .filter(each -> !directory.equals("snapshots") || snapshots.contains(each.name()))
                                    .toList();
                        }
                    })
                    .command("prune", "--dry-run", "--no-lock", "--max-repack-size=0")
                    .onLine(line -> bytes.addAndGet(totalIn(line)))
                    .run();
        } catch (ResticFailed _) { // A damaged repository is not pruned.
            return 0;
        }
        return bytes.get();
    }

    /** Returns 0 for all lines of {@code restic prune} but the total, which has no JSON form. */
    static long totalIn(String line) {
        Matcher total = TOTAL.matcher(line);
        if (!total.matches()) {
            return 0;
        }
        int exponent = total.group(2).isEmpty() ? 0 : "KMGT".indexOf(total.group(2)) + 1;
        return (long) (Double.parseDouble(total.group(1)) * (1L << (10 * exponent)));
    }
}
