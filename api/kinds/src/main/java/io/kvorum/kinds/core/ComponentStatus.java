package io.kvorum.kinds.core;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** ComponentStatuses, which are not stored. */
public final class ComponentStatus implements Kind {
    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                ComponentStatus::cells,
                Column.named(),
                Column.text("Status", "Healthy, Unhealthy or Unknown."),
                Column.text("Message", "The message of the health check."),
                Column.text("Error", "The error of the health check."));
    }

    private static void cells(Row row) {
        List<ObjectNode> health = Tree.objects(row.object(), "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals("Healthy"))
                .toList();
        String status = health.stream()
                .map(each -> switch (Tree.text(each, "status")) {
                    case "True" -> "Healthy";
                    case "False" -> "Unhealthy";
                    default -> "Unknown";
                })
                .findFirst()
                .orElse("Unknown");
        row.name().text(status).text(joined(health, "message")).text(joined(health, "error"));
    }

    private static String joined(List<ObjectNode> objects, String field) {
        return objects.stream().map(each -> Tree.text(each, field)).collect(Collectors.joining(","));
    }
}
