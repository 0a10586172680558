package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.VolumeDefaults;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The VolumeAttachment kind. */
public final class VolumeAttachment implements Kind {
    @Override
    public KindRules rules() {
        return new VolumeAttachmentRules();
    }

    @Override
    public void setDefaults(ObjectNode attachment) {
        Tree.objectAt(attachment, "spec", "source", "inlineVolumeSpec").ifPresent(VolumeDefaults::sharedSources);
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                VolumeAttachment::cells,
                Column.named(),
                Column.text("Attacher", "The driver that attaches the volume."),
                Column.text("PV", "The volume."),
                Column.text("Node", "The node."),
                Column.flag("Attached", "Whether the volume is attached."),
                Column.age());
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .text(Tree.text(object, "spec", "attacher"))
                .text(Tree.text(object, "spec", "source", "persistentVolumeName"))
                .text(Tree.text(object, "spec", "nodeName"))
                .flag(Tree.flag(object, "status", "attached"))
                .age();
    }
}
