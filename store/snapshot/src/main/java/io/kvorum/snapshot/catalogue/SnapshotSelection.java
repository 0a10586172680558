package io.kvorum.snapshot.catalogue;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Selects the snapshot with the newest data. Stateless. */
final class SnapshotSelection {
    /** Limits the comparison to the most recent snapshots, because each can cost a request or reading a file. */
    private static final int MAX_COMPARED = 200;

    private SnapshotSelection() {}

    private record Candidate<S extends NamedSnapshot>(S snapshot, Optional<DataVersion> data) {
        boolean hasObjects() {
            return data.filter(DataVersion::isEmpty).isEmpty();
        }

        boolean isConfirmed() {
            return data.filter(DataVersion::isStale).isEmpty();
        }

        Optional<String> cluster() {
            return data.map(DataVersion::cluster);
        }

        long revision() {
            return data.map(DataVersion::revision).orElse(0L);
        }
    }

    /** Revisions of different clusters are not comparable, so the time selects the cluster, and the revision selects within it. */
    static <S extends NamedSnapshot> Optional<S> newest(
            List<S> snapshots, Function<S, Optional<DataVersion>> versions) {
        if (snapshots.size() < 2) {
            return snapshots.stream().findFirst();
        }
        List<Candidate<S>> candidates = snapshots.stream()
                .sorted(Comparator.comparing(NamedSnapshot::createdAt).reversed())
                .limit(MAX_COMPARED)
                .map(each -> new Candidate<>(each, versions.apply(each)))
                .toList();
        Comparator<Candidate<S>> byContent = Comparator.comparing(Candidate::hasObjects);
        Comparator<Candidate<S>> byTime = Comparator.<Candidate<S>, Boolean>comparing(Candidate::isConfirmed)
                .thenComparing(each -> each.snapshot().createdAt());
        Optional<String> cluster =
                Collections.max(candidates, byContent.thenComparing(byTime)).cluster();
        return candidates.stream()
                .filter(each -> each.cluster().equals(cluster))
                .max(byContent.thenComparingLong(Candidate::revision).thenComparing(byTime))
                .map(Candidate::snapshot);
    }
}
