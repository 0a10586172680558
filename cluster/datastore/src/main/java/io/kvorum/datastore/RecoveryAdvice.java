package io.kvorum.datastore;

import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import java.nio.file.Path;

/** The commands that recover a server whose datastore is lost. */
record RecoveryAdvice(DatastoreSettings config, Path snapshotDirectory, Path newClusterFile) {
    /** Verifies snapshots until it finds a good one. */
    String text() {
        String restore = new SnapshotCatalogue(snapshotDirectory)
                .newestGood()
                .map(snapshot -> "To restore the newest good snapshot, taken %s, run `%s`"
                        .formatted(snapshot.createdAt(), restoreCommand(quoted(snapshot.file()))))
                .orElseGet(() -> "There is no good snapshot in %s; to restore one from another location, run `%s`"
                        .formatted(snapshotDirectory, restoreCommand("FILE")));
        return ("If a disk is not mounted, mount it and restart the server. %s. To start a new, empty cluster instead, which stops"
                        + " all pods, run `%s`")
                .formatted(restore, touchCommand(newClusterFile));
    }

    static String touchCommand(Path file) {
        return "touch %s && systemctl restart k3s".formatted(quoted(file));
    }

    private String restoreCommand(String snapshot) {
        return ("systemctl stop k3s && k3s server --cluster-reset --cluster-reset-restore-path=%s --data-dir=%s --node-name=%s"
                        + " && systemctl start k3s")
                .formatted(snapshot, quoted(config.serverDirectory().resolveSibling("")), config.nodeName());
    }

    private static String quoted(Path path) {
        String text = path.toAbsolutePath().toString();
        return text.matches("[\\w/.:@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
