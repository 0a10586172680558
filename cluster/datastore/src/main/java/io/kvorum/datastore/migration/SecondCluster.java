package io.kvorum.datastore.migration;

import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the empty etcd of format 1 that a rollback has left beside a cluster in SQLite, which it would hide. Stateless. */
public final class SecondCluster {
    private SecondCluster() {}

    /** @throws OperatorError if a server with etcd data also has a cluster in SQLite */
    public static void reject(Path server) {
        Path file = NodeFile.SQLITE.inServer(server);
        if (Files.exists(file) && Files.exists(NodeFile.SERVER_CLUSTER_ID.inServer(server))) {
            throw new OperatorError(
                    "this server has two clusters, one in %s and one in %s. Move the one that you do not want out of that directory"
                            .formatted(file, NodeFile.ETCD.inServer(server)));
        }
    }
}
