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
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The PersistentVolumeClaim kind. */
public final class PersistentVolumeClaim implements Kind {
    @Override
    public void setDefaults(ObjectNode claim) {
        OptionalField.fill(ensureObject(claim, "spec"), "volumeMode", "Filesystem");
        fill(ensureObject(claim, "status"), "phase", "Pending");
    }

    @Override
    public KindRules rules() {
        return new ClaimRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public void prepareCreate(ObjectNode object) {
        object.putObject("status").put("phase", "Pending");
        ClaimSource.align(ensureObject(object, "spec"), Tree.object());
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        ClaimSource.align(ensureObject(next, "spec"), Tree.at(old, "spec"));
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                PersistentVolumeClaim::cells,
                Column.named(),
                Column.text("Status", "The phase of the claim."),
                Column.text("Volume", "The PersistentVolume bound to the claim."),
                Column.text("Capacity", "The capacity of the bound volume."),
                Column.text("Access Modes", "The access modes."),
                Column.text("StorageClass", "The StorageClass."),
                Column.text("VolumeAttributesClass", "The VolumeAttributesClass."),
                Column.age(),
                Column.wide("VolumeMode", "Filesystem or Block."));
    }

    private static void cells(Row row) {
        ObjectNode claim = row.object();
        String volume = Tree.text(claim, "spec", "volumeName");
        boolean isBound = !volume.isEmpty();
        row.name()
                .text(PersistentVolume.phase(row))
                .text(volume)
                .text(isBound ? Tree.scalar(claim, "status", "capacity", "storage") : "")
                .text(isBound ? PersistentVolume.accessModes(Tree.at(claim, "status")) : "")
                .text(PersistentVolume.storageClass(claim))
                .text(orElse(Tree.text(claim, "spec", "volumeAttributesClassName"), UNSET))
                .age()
                .text(orElse(Tree.text(claim, "spec", "volumeMode"), UNSET));
    }
}
