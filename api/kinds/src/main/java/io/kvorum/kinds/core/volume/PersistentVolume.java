package io.kvorum.kinds.core.volume;

import static io.kvorum.apimachinery.table.Row.UNSET;
import static io.kvorum.apimachinery.table.Row.orElse;
import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.VolumeDefaults;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The PersistentVolume kind. */
public final class PersistentVolume implements Kind {
    private static final String PHASE_TIME = "lastPhaseTransitionTime";

    @Override
    public void setDefaults(ObjectNode volume) {
        ObjectNode spec = ensureObject(volume, "spec");
        fill(spec, "persistentVolumeReclaimPolicy", "Retain");
        OptionalField.fill(spec, "volumeMode", "Filesystem");
        VolumeDefaults.sharedSources(spec);
        fill(ensureObject(volume, "status"), "phase", "Pending");
    }

    @Override
    public KindRules rules() {
        return new PersistentVolumeRules();
    }

    @Override
    public void prepareCreate(ObjectNode object) {
        object.putObject("status")
                .put("phase", "Pending")
                .put(PHASE_TIME, Tree.text(object, "metadata", "creationTimestamp"));
    }

    /** Sets the time of the last phase transition, unless the client has set that time itself. */
    @Override
    public void stampStatus(ObjectNode next, ObjectNode old, Instant now) {
        ObjectNode status = ensureObject(next, "status");
        String given = Tree.text(status, PHASE_TIME);
        String stored = Tree.text(old, "status", PHASE_TIME);
        if (!Tree.text(status, "phase").equals(Tree.text(old, "status", "phase"))) {
            if (given.isEmpty() || given.equals(stored)) {
                status.put(PHASE_TIME, now.truncatedTo(ChronoUnit.SECONDS).toString());
            }
        } else if (!stored.isEmpty()) {
            fill(status, PHASE_TIME, stored);
        }
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                PersistentVolume::cells,
                Column.named(),
                Column.text("Capacity", "The storage capacity."),
                Column.text("Access Modes", "The access modes."),
                Column.text("Reclaim Policy", "The policy applied when the volume's claim is deleted."),
                Column.text("Status", "The phase of the volume."),
                Column.text("Claim", "The claim bound to the volume."),
                Column.text("StorageClass", "The StorageClass."),
                Column.text("VolumeAttributesClass", "The VolumeAttributesClass."),
                Column.text("Reason", "The reason for the current phase."),
                Column.age(),
                Column.wide("VolumeMode", "Filesystem or Block."));
    }

    private static void cells(Row row) {
        ObjectNode volume = row.object();
        JsonNode claim = Tree.at(volume, "spec", "claimRef");
        row.name()
                .text(Tree.scalar(volume, "spec", "capacity", "storage"))
                .text(accessModes(Tree.at(volume, "spec")))
                .text(Tree.text(volume, "spec", "persistentVolumeReclaimPolicy"))
                .text(phase(row))
                .text(claim.isMissingNode() ? "" : Tree.text(claim, "namespace") + "/" + Tree.text(claim, "name"))
                .text(storageClass(volume))
                .text(orElse(Tree.text(volume, "spec", "volumeAttributesClassName"), UNSET))
                .text(Tree.text(volume, "status", "reason"))
                .age()
                .text(orElse(Tree.text(volume, "spec", "volumeMode"), UNSET));
    }

    static String phase(Row row) {
        return row.isBeingDeleted() ? "Terminating" : Tree.text(row.object(), "status", "phase");
    }

    static String storageClass(ObjectNode object) {
        String annotated = Tree.text(object, "metadata", "annotations", ClaimRules.CLASS_ANNOTATION);
        return orElse(annotated, Tree.text(object, "spec", "storageClassName"));
    }

    static String accessModes(JsonNode holder) {
        Set<String> modes = new LinkedHashSet<>(Tree.texts(holder, "accessModes"));
        return modes.stream()
                .map(mode -> switch (mode) {
                    case "ReadWriteOnce" -> "RWO";
                    case "ReadOnlyMany" -> "ROX";
                    case "ReadWriteMany" -> "RWX";
                    case "ReadWriteOncePod" -> "RWOP";
                    default -> mode;
                })
                .collect(Collectors.joining(","));
    }
}
