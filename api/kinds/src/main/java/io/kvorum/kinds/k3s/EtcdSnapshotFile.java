package io.kvorum.kinds.k3s;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.Kind;
import tools.jackson.databind.node.ObjectNode;

/** ETCDSnapshotFiles, K3s's record of a snapshot. */
public final class EtcdSnapshotFile implements Kind {
    @Override
    public TableLayout columns() {
        return TableLayout.of(
                EtcdSnapshotFile::cells,
                Column.named(),
                Column.text("SnapshotName", "The name of the snapshot file."),
                Column.text("Node", "The node that took the snapshot, or s3 for a snapshot in a bucket."),
                Column.text("Location", "The location of the snapshot file."),
                Column.text("Size", "The size in bytes."),
                Column.text("CreationTime", "The time when the snapshot was taken."));
    }

    private static void cells(Row row) {
        ObjectNode file = row.object();
        row.name()
                .text(Tree.text(file, "spec", "snapshotName"))
                .text(Tree.text(file, "spec", "nodeName"))
                .text(Tree.text(file, "spec", "location"))
                .text(Row.orElse(Tree.text(file, "status", "size"), Row.NONE))
                .text(Row.orElse(Tree.text(file, "status", "creationTime"), Row.NONE));
    }
}
