package io.kvorum.kinds.extension;

import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The APIService kind. */
public final class ApiService implements Kind {
    @Override
    public void setDefaults(ObjectNode apiService) {
        objectAt(apiService, "spec", "service").ifPresent(service -> fill(service, "port", 443));
    }

    @Override
    public KindRules rules() {
        return new ApiServiceRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }

    /** Unlike for most kinds, a status update does not change the metadata. */
    @Override
    public void prepareStatus(ObjectNode next, ObjectNode old) {
        ObjectNode metadata = Tree.ensureObject(next, "metadata");
        for (String field : List.of("labels", "annotations", "finalizers", "ownerReferences")) {
            if (Tree.has(old, "metadata", field)) {
                metadata.set(field, Tree.at(old, "metadata", field).deepCopy());
            } else {
                metadata.remove(field);
            }
        }
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                ApiService::cells,
                Column.named(),
                Column.text("Service", "The Service that serves the API, or Local."),
                Column.text("Available", "Whether the API is available."),
                Column.age());
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        JsonNode service = Tree.at(object, "spec", "service");
        String available = Tree.objects(object, "status", "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals("Available"))
                .map(each -> Tree.text(each, "status").equals("True")
                        ? "True"
                        : "%s (%s)".formatted(Tree.text(each, "status"), Tree.text(each, "reason")))
                .findFirst()
                .orElse("Unknown");
        row.name()
                .text(
                        service.isMissingNode()
                                ? "Local"
                                : Tree.text(service, "namespace") + "/" + Tree.text(service, "name"))
                .text(available)
                .age();
    }
}
