package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** The table columns of a custom resource: its name, followed by the definition's printer columns or the age. Stateless. */
final class PrinterColumns {
    private PrinterColumns() {}

    /** @param path of the value in the object */
    private record Printed(String type, JsonPath path) {
        void write(Row row) {
            JsonNode first = path.in(row.object()).stream().findFirst().orElse(MissingNode.getInstance());
            switch (type) {
                case "string" ->
                    add(
                            row,
                            !first.isMissingNode(),
                            () -> row.text(first.isString() ? first.stringValue() : first.toString()));
                case "integer" ->
                    add(
                            row,
                            first.isNumber(),
                            () -> row.number(first.numberValue().longValue()));
                case "number" -> add(row, first.isNumber(), () -> row.cells().add(first));
                case "boolean" -> add(row, first.isBoolean(), () -> row.cells().add(first));
                default -> add(row, first.isString(), () -> row.text(age(row, first.stringValue())));
            }
        }

        /** Adds a cell to the row. The cell is empty if the value does not have the column's type. */
        private static void add(Row row, boolean hasType, Runnable cell) {
            if (hasType) {
                cell.run();
            } else {
                row.cells().addNull();
            }
        }

        private static String age(Row row, String timestamp) {
            String age = row.ago(timestamp);
            return age.equals(Row.UNKNOWN) && !timestamp.isEmpty() ? "<invalid>" : age;
        }
    }

    static TableLayout of(List<ObjectNode> definitions) {
        if (definitions.isEmpty()) {
            return TableLayout.of(
                    row -> row.name().age(),
                    Column.named(),
                    new Column("Age", "date", "", "Time since the object was created.", 0));
        }
        List<Column> columns = new ArrayList<>(List.of(Column.named()));
        List<Printed> printed = new ArrayList<>();
        for (ObjectNode each : definitions) {
            String type = Tree.text(each, "type");
            String description = Tree.text(each, "description");
            columns.add(new Column(
                    Tree.text(each, "name"),
                    type,
                    Tree.text(each, "format"),
                    description.isEmpty()
                            ? "Custom resource definition column (in JSONPath format): " + Tree.text(each, "jsonPath")
                            : description,
                    (int) Tree.number(each, "priority")));
            printed.add(new Printed(type, JsonPath.parse(Tree.text(each, "jsonPath"))));
        }
        return new TableLayout(columns, row -> {
            row.name();
            printed.forEach(each -> each.write(row));
        });
    }
}
