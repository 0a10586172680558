package io.kvorum.snapshot.catalogue;

import io.kvorum.nodestate.replaced.Grounds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects the snapshots to delete among those that one node saved under one name.
 *
 * @param justSaved is treated as the newest, even if the clock was set back
 */
public record Retention(String prefix, String node, int keep, Optional<SnapshotName> justSaved, Expiry expiry) {
    /** Decides when a snapshot that exceeds the count is erased. */
    @FunctionalInterface
    public interface Expiry {
        /**
         * Returns the snapshots to erase now, each with its grounds.
         *
         * @param place the directory or bucket
         */
        Map<SnapshotName, Grounds> select(String place, Retention rule, List<? extends NamedSnapshot> expired);
    }

    /** Creates a rule that erases at once, as suits a count that cannot change. */
    public Retention(String prefix, String node, int keep) {
        this(prefix, node, keep, Optional.empty(), (_, rule, expired) -> all(expired, rule.grounds()));
    }

    private static Map<SnapshotName, Grounds> all(List<? extends NamedSnapshot> expired, Grounds grounds) {
        return expired.stream().collect(Collectors.toMap(NamedSnapshot::name, _ -> grounds));
    }

    /** Converts a configured count to the number of snapshots to keep. A count below 1 disables pruning. */
    public static int limit(int count) {
        return count < 1 ? Integer.MAX_VALUE : count;
    }

    public Retention after(SnapshotName saved) {
        return new Retention(prefix, node, keep, Optional.of(saved), expiry);
    }

    public Retention keeping(int count) {
        return new Retention(prefix, node, count, justSaved, expiry);
    }

    public Retention with(Expiry other) {
        return new Retention(prefix, node, keep, justSaved, other);
    }

    public Retention orderedBy(String command) {
        return with((_, _, expired) -> all(expired, new Grounds.Command(command)));
    }

    public Grounds grounds() {
        return new Grounds.Retention("of %d snapshots".formatted(keep));
    }

    /** Erases those of the {@link #expired} snapshots that are due, and returns them. */
    public <S extends NamedSnapshot> List<S> erase(
            String place, List<S> expired, BiConsumer<SnapshotName, Grounds> eraser) {
        Map<SnapshotName, Grounds> due = expiry.select(place, this, expired);
        List<S> erased = new ArrayList<>();
        for (S each : expired) {
            Grounds grounds = due.get(each.name());
            if (grounds != null) {
                eraser.accept(each.name(), grounds);
                erased.add(each);
            }
        }
        return erased;
    }

    /**
     * Returns the snapshots that {@code keep} later, intact ones supersede. A stale or empty snapshot, or one of another cluster,
     * therefore never displaces a good one.
     *
     * @param snapshots the oldest first
     */
    public <S extends NamedSnapshot> List<S> expired(
            List<S> snapshots, Function<S, Optional<DataVersion>> versions, Predicate<S> isIntact) {
        List<S> matching = snapshots.stream()
                .filter(each -> each.name().prefixOn(node).equals(Optional.of(prefix)))
                .sorted(Comparator.comparingInt(each -> rank(each.name())))
                .toList();
        if (matching.size() <= keep) {
            return List.of();
        }
        List<Optional<DataVersion>> data = matching.stream().map(versions).toList();
        List<S> expired = new ArrayList<>();
        for (int old = 0; old < matching.size() - keep; old++) {
            int successors = 0;
            for (int later = matching.size() - 1; later > old && successors < keep; later--) {
                if (supersedes(data.get(later), data.get(old)) && isIntact.test(matching.get(later))) {
                    successors++;
                }
            }
            if (successors == keep) {
                expired.add(matching.get(old));
            }
        }
        return expired;
    }

    /** A snapshot without a recorded version may be good or not, so it is protected like a good one, and supersedes only its like. */
    private static boolean supersedes(Optional<DataVersion> later, Optional<DataVersion> old) {
        return later.map(known -> old.map(known::supersedes).orElse(!known.isStale() && !known.isEmpty()))
                .orElse(old.isEmpty());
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
