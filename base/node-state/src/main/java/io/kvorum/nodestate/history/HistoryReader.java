package io.kvorum.nodestate.history;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.nodestate.history.NodeHistory.Datastore;
import io.kvorum.nodestate.history.NodeHistory.LocalData;
import io.kvorum.nodestate.migration.CertifiedName;
import io.kvorum.nodestate.migration.UnmarkedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives a {@link NodeHistory} from the files of a data directory. Stateless. */
record HistoryReader(Path dataDirectory) {
    /** @param ownCa the CA file of the role in which the node starts; {@code otherCa} is that of the other role */
    NodeHistory read(Optional<Path> sqlite, NodeFile ownCa, NodeFile otherCa) {
        var data = new LocalData(
                exists(NodeFile.ETCD_MEMBER),
                hasRaftLog(),
                sqlite.filter(Files::exists).isPresent());
        var identity = new NodeIdentity(
                name(), caOf(ownCa).or(() -> caOf(otherCa)), exists(NodeFile.KUBELET_CLIENT_CERTIFICATE));
        Optional<Datastore> served = servedDatastore();
        if (served.isPresent()) {
            return data.holdsCluster() || (served.get() != Datastore.ETCD && exists(NodeFile.DATASTORE_MARKER))
                    ? new NodeHistory.Served(identity, data, served.get())
                    : new NodeHistory.DataLost(identity, data, served.get());
        }
        if (data.holdsCluster()
                || exists(NodeFile.SQLITE, NodeFile.ETCD_MEMBER, NodeFile.TOKEN, NodeFile.ADMIN_CERTIFICATE)) {
            return new NodeHistory.Unbound(identity, data);
        }
        return exists(NodeFile.KUBELET_CLIENT_CERTIFICATE, NodeFile.KUBELET_KUBECONFIG, NodeFile.CONTAINERD_DATABASE)
                ? new NodeHistory.Agent(identity)
                : new NodeHistory.New(identity);
    }

    /** Returns empty if the server has not served, or if an administrator has deleted the marker of its datastore to leave the cluster. */
    private Optional<Datastore> servedDatastore() {
        if (exists(NodeFile.KNOWN_SERVERS, NodeFile.ETCD_VOTED)) {
            return Optional.of(Datastore.ETCD);
        }
        if (exists(NodeFile.DATASTORE_MARKER)) {
            return Optional.of(Datastore.ENDPOINT);
        }
        return switch (text(NodeFile.SERVED).orElse("").strip()) {
            case "etcd" -> Optional.empty();
            // Without its directory, the marker was lost and not deleted.
            case "endpoint" -> Optional.of(Datastore.ENDPOINT).filter(_ -> !exists(NodeFile.SERVER_STATE));
            case "sqlite" -> Optional.of(Datastore.SQLITE);
            default ->
                Optional.of(Datastore.UNKNOWN)
                        .filter(_ ->
                                exists(NodeFile.SERVED) || UnmarkedServer.hasServed(NodeFile.SERVER.in(dataDirectory)));
        };
    }

    /** A copy that was refused under its name may become a new node under the name of its host. */
    private Optional<String> name() {
        Optional<String> refused = text(NodeFile.IS_COPY).map(String::strip);
        return text(NodeFile.NODE_NAME)
                .or(() -> CertifiedName.of(dataDirectory))
                .filter(name -> !refused.equals(Optional.of(name)));
    }

    /** An administrator deletes the file to make the node forget its cluster, so its copy alone does not count. */
    private Optional<String> caOf(NodeFile file) {
        return exists(file) ? text(file) : Optional.empty();
    }

    private boolean hasRaftLog() {
        String[] segments = NodeFile.RAFT_LOG.in(dataDirectory).toFile().list();
        // A log that cannot be listed must not pass for a missing one.
        return segments == null ? Files.isDirectory(NodeFile.RAFT_LOG.in(dataDirectory)) : segments.length > 0;
    }

    private Optional<String> text(NodeFile file) {
        return NodeRecord.in(dataDirectory, file).read();
    }

    private boolean exists(NodeFile... anyOf) {
        return Stream.of(anyOf).anyMatch(file -> Files.exists(file.in(dataDirectory)));
    }
}
