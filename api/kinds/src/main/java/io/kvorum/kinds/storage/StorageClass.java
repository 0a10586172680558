package io.kvorum.kinds.storage;

import static io.kvorum.apimachinery.table.Row.orElse;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The StorageClass kind. */
public final class StorageClass implements Kind {
    private static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

    @Override
    public void setDefaults(ObjectNode storageClass) {
        OptionalField.fill(storageClass, "reclaimPolicy", "Delete");
        OptionalField.fill(storageClass, "volumeBindingMode", "Immediate");
    }

    @Override
    public KindRules rules() {
        return new StorageClassRules();
    }

    @Override
    public List<String> fixedFields() {
        return List.of("volumeBindingMode");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                StorageClass::cells,
                Column.named(),
                Column.text("Provisioner", "The provisioner of the volumes."),
                Column.text("ReclaimPolicy", "The policy applied to a volume when its claim is deleted."),
                Column.text("VolumeBindingMode", "When volumes are provisioned and bound."),
                Column.text("AllowVolumeExpansion", "Whether volumes can be expanded."),
                Column.age());
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        boolean isDefault =
                Tree.text(object, "metadata", "annotations", DEFAULT_CLASS).equals("true");
        row.text(Tree.text(object, "metadata", "name") + (isDefault ? " (default)" : ""))
                .text(Tree.text(object, "provisioner"))
                .text(orElse(Tree.text(object, "reclaimPolicy"), "Delete"))
                .text(orElse(Tree.text(object, "volumeBindingMode"), "Immediate"))
                .flag(Tree.flag(object, "allowVolumeExpansion"))
                .age();
    }
}
