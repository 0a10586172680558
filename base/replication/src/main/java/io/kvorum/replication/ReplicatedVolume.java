package io.kvorum.replication;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A replicated volume, as the annotations of its PersistentVolume describe it.
 *
 * @param awaitsData true while a restore or migration fills it, which keeps it on its owner's node
 */
public record ReplicatedVolume(String name, VolumeRecord record, VolumeSpec spec, Reports reports, boolean awaitsData) {
    public static final String CLASS = "replicated";
    /** Also the key of the volumes' label and finalizer. */
    public static final String PROVISIONER = "kvorum.io/replicated";

    public static final String RECORD = "kvorum.io/replication-record";
    public static final String SPEC = "kvorum.io/replication-spec";
    public static final String REPORTS = "kvorum.io/replication-reports";
    /** Identifies the history of the datastore in which the record was last written. */
    public static final String STAMP = "kvorum.io/replication-stamp";
    /** Names the node on which a restore or migration fills the volume. Without a record, it also requests new copies. */
    public static final String FILL_ON = "kvorum.io/fill-on";
    /** The number of the verification interval since the creation. Any other value requests a verification. */
    public static final String VERIFY = "kvorum.io/verify";
    /** On a local-path volume: requests its migration to this StorageClass. */
    public static final String MIGRATE_TO = "kvorum.io/migrate-to";
    /** On a local-path volume: why its last migration failed. */
    public static final String MIGRATION_ERROR = "kvorum.io/migration-error";
    /** Ends the claim name in the new volume of a migration. No claim can have such a name, so none binds before the data is complete. */
    public static final String MIGRATING = " (migrating)";

    private static final Pattern NAME = Pattern.compile("[a-z0-9][-a-z0-9.]{0,199}");

    /** The reports by the ID of their copy. */
    public record Reports(SortedMap<String, CopyReport> copies) {
        public Reports {
            copies = new TreeMap<>(Map.copyOf(copies));
        }
    }

    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns empty for another kind of volume, and if the annotations are missing or invalid. */
    public static Optional<ReplicatedVolume> of(String name, @Nullable Map<String, String> annotations) {
        if (annotations == null || !annotations.containsKey(RECORD) || !isValidName(name)) {
            return Optional.empty();
        }
        Reports reports =
                ReplicationJson.read(annotations.get(REPORTS), Reports.class).orElse(new Reports(new TreeMap<>()));
        return ReplicationJson.read(annotations.get(RECORD), VolumeRecord.class)
                .flatMap(record -> ReplicationJson.read(annotations.get(SPEC), VolumeSpec.class)
                        .map(spec ->
                                new ReplicatedVolume(name, record, spec, reports, annotations.containsKey(FILL_ON))));
    }

    public static Optional<ReplicatedVolume> of(JsonNode persistentVolume) {
        Map<String, String> annotations = new HashMap<>();
        persistentVolume
                .at("/metadata/annotations")
                .forEachEntry((key, value) -> annotations.put(key, value.asString("")));
        return of(persistentVolume.at("/metadata/name").asString(""), annotations);
    }

    /** Returns true if a pod on this node can get the volume. */
    public boolean isAvailableOn(String node) {
        return record.owner().isOn(node)
                || (!awaitsData
                        && record.peer()
                                .filter(peer -> peer.isCurrent() && peer.isOn(node))
                                .isPresent());
    }

    public CopyReport report(String copyId) {
        return reports.copies().getOrDefault(copyId, CopyReport.NONE);
    }

    public CopyReport ownerReport() {
        return report(record.owner().id());
    }

    /** Returns the results that include the latest verification. */
    public CopyReport.Results lastVerification() {
        return reports.copies().values().stream()
                .map(CopyReport::results)
                .max(Comparator.comparingLong(CopyReport.Results::verification))
                .orElse(CopyReport.NONE.results());
    }

    public ReplicatedVolume with(VolumeRecord next) {
        SortedMap<String, CopyReport> kept = new TreeMap<>(reports.copies());
        kept.keySet().retainAll(next.allCopies().map(Copy::id).toList());
        return new ReplicatedVolume(name, next, spec, new Reports(kept), awaitsData);
    }

    public ReplicatedVolume with(String copyId, CopyReport report) {
        SortedMap<String, CopyReport> changed = new TreeMap<>(reports.copies());
        changed.put(copyId, report);
        return new ReplicatedVolume(name, record, spec, new Reports(changed), awaitsData);
    }
}
