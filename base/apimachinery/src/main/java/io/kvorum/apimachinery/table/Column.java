package io.kvorum.apimachinery.table;

import io.kvorum.apimachinery.tree.Tree;
import tools.jackson.databind.node.ObjectNode;

/**
 * One column of a table.
 *
 * @param type as OpenAPI names it: string, integer, date, boolean
 * @param format {@code name} for the column that names the object, else empty
 * @param priority 0 is always shown, 1 only with {@code -o wide}
 */
public record Column(String name, String type, String format, String description, int priority) {
    public static Column named() {
        return new Column(
                "Name", "string", "name", "The name of the object, unique for its kind within a namespace.", 0);
    }

    public static Column text(String name, String description) {
        return new Column(name, "string", "", description, 0);
    }

    public static Column number(String name, String description) {
        return new Column(name, "integer", "", description, 0);
    }

    public static Column flag(String name, String description) {
        return new Column(name, "boolean", "", description, 0);
    }

    public static Column wide(String name, String description) {
        return new Column(name, "string", "", description, 1);
    }

    public static Column age() {
        return text("Age", "Time since the object was created.");
    }

    public static Column createdAt() {
        return new Column("Created At", "date", "", "The creation time of the object.", 0);
    }

    public ObjectNode toJson() {
        ObjectNode column = Tree.object();
        column.put("name", name);
        column.put("type", type);
        column.put("format", format);
        column.put("description", description);
        column.put("priority", priority);
        return column;
    }
}
