package io.kvorum.apimachinery.table;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.function.Consumer;

/**
 * The table columns of one kind.
 *
 * @param cells writes one object's cells, in the order of the columns
 */
public record TableLayout(List<Column> columns, Consumer<Row> cells) {
    /** The layout of a kind without specific columns. */
    public static final TableLayout PLAIN = of(
            row -> row.name().text(Tree.text(row.object(), "metadata", "creationTimestamp")),
            Column.named(),
            Column.createdAt());

    public TableLayout {
        columns = List.copyOf(columns);
    }

    public static TableLayout of(Consumer<Row> cells, Column... columns) {
        return new TableLayout(List.of(columns), cells);
    }
}
