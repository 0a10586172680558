package io.kvorum.kinds.storage;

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
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The CSIDriver kind. */
public final class CsiDriver implements Kind {
    @Override
    public void setDefaults(ObjectNode driver) {
        ObjectNode spec = ensureObject(driver, "spec");
        fill(spec, "attachRequired", true);
        fill(spec, "podInfoOnMount", false);
        fill(spec, "storageCapacity", false);
        OptionalField.fill(spec, "fsGroupPolicy", "ReadWriteOnceWithFSType");
        fill(spec, "requiresRepublish", false);
        fill(spec, "seLinuxMount", false);
        if (Tree.at(spec, "volumeLifecycleModes").isEmpty()) {
            spec.putArray("volumeLifecycleModes").add("Persistent");
        }
    }

    @Override
    public KindRules rules() {
        return new CsiDriverRules();
    }

    /** The generation is unset until the spec first changes. */
    @Override
    public void prepareCreate(ObjectNode object) {
        ensureObject(object, "metadata").remove("generation");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                CsiDriver::cells,
                Column.named(),
                Column.flag("AttachRequired", "Whether volumes are attached before they are mounted."),
                Column.flag("PodInfoOnMount", "Whether the driver receives pod information on mount."),
                Column.flag("StorageCapacity", "Whether the scheduler considers storage capacity."),
                Column.text("TokenRequests", "The audiences of the service account tokens that the driver receives."),
                Column.flag("RequiresRepublish", "Whether NodePublishVolume is called periodically."),
                Column.text("Modes", "Persistent, Ephemeral or both."),
                Column.age());
    }

    private static void cells(Row row) {
        JsonNode spec = Tree.at(row.object(), "spec");
        String audiences = Tree.objects(spec, "tokenRequests").stream()
                .map(each -> Tree.text(each, "audience"))
                .collect(Collectors.joining(","));
        row.name()
                .flag(!Tree.has(spec, "attachRequired") || Tree.flag(spec, "attachRequired"))
                .flag(Tree.flag(spec, "podInfoOnMount"))
                .flag(Tree.flag(spec, "storageCapacity"))
                .text(orElse(audiences, UNSET))
                .flag(Tree.flag(spec, "requiresRepublish"))
                .text(orElse(String.join(",", Tree.texts(spec, "volumeLifecycleModes")), Row.NONE))
                .age();
    }
}
