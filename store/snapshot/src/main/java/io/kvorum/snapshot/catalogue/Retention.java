package io.kvorum.snapshot.catalogue;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Selects the snapshots to delete among those that one node saved under one name.
 *
 * @param justSaved is treated as the newest, even if the clock was set back
 */
public record Retention(String prefix, String node, int keep, Optional<SnapshotName> justSaved) {
    public Retention(String prefix, String node, int keep) {
        this(prefix, node, keep, Optional.empty());
    }

    public Retention after(SnapshotName saved) {
        return new Retention(prefix, node, keep, Optional.of(saved));
    }

    /** @param snapshots the oldest first */
    public <T> List<T> expired(List<T> snapshots, Function<T, SnapshotName> name) {
        Pattern own = Pattern.compile(Pattern.quote(prefix + "-" + node + "-") + "\\d+(\\.zip)?");
        List<T> matching = snapshots.stream()
                .filter(each -> own.matcher(name.apply(each).text()).matches())
                .sorted(Comparator.comparingInt(each -> rank(name.apply(each))))
                .toList();
        return matching.subList(0, Math.max(0, matching.size() - keep));
    }

    /** Ranks a snapshot for retention. A snapshot with a later date than the one just saved was taken before the clock was set back. */
    private int rank(SnapshotName name) {
        if (justSaved.filter(name::equals).isPresent()) {
            return 2;
        }
        Instant now = justSaved.flatMap(SnapshotName::takenAt).orElse(Instant.MAX);
        return name.takenAt().filter(now::isBefore).isPresent() ? 0 : 1;
    }
}
