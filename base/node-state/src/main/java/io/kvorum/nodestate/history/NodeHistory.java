package io.kvorum.nodestate.history;

import io.kvorum.nodestate.NodeFile;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The past of a node, as its data directory shows it. This is the only answer to the question whether a node has run before. Reading it
 * writes nothing. Immutable, so read it again after a restart, a restore, a reset or a migration of the datastore.
 */
public sealed interface NodeHistory {
    /** The kind of datastore that a server last served. */
    enum Datastore {
        ETCD,
        SQLITE,
        /** The one that {@code --datastore-endpoint} names. */
        ENDPOINT,
        /** The marker is damaged, or older than the file {@code served}. */
        UNKNOWN
    }

    /**
     * The parts of a datastore on this host.
     *
     * @param isEtcdMember true if it has the directory of a member, even without a log
     */
    record LocalData(boolean isEtcdMember, boolean hasRaftLog, boolean hasSqlite) {
        static final LocalData NONE = new LocalData(false, false, false);

        public boolean holdsCluster() {
            return hasRaftLog || hasSqlite;
        }
    }

    /** No node has written to the directory. An administrator may have provided manifests, images, CAs and templates. */
    record New(NodeIdentity identity) implements NodeHistory {}

    /** The directory has a node's files, but none of a server's. */
    record Agent(NodeIdentity identity) implements NodeHistory {}

    /**
     * A server that is bound to no datastore: its first start was interrupted, an administrator has deleted its markers, or it uses the
     * etcd of other servers.
     */
    record Unbound(NodeIdentity identity, LocalData data) implements NodeHistory {}

    /** A server that has served a cluster. */
    record Served(NodeIdentity identity, LocalData data, Datastore datastore) implements NodeHistory {}

    /** A server that has served a cluster, and has neither its data nor the marker of an endpoint. It must not create a cluster. */
    record DataLost(NodeIdentity identity, LocalData data, Datastore datastore) implements NodeHistory {}

    /** Reads the history for a node that starts as an agent. */
    static NodeHistory ofAgent(Path dataDirectory) {
        return new HistoryReader(dataDirectory)
                .read(Optional.of(NodeFile.SQLITE.in(dataDirectory)), NodeFile.AGENT_SERVER_CA, NodeFile.SERVER_CA);
    }

    /** Reads the history for a server whose datastore is not selected yet. */
    static NodeHistory ofServer(Path dataDirectory) {
        return ofServer(dataDirectory, Optional.of(NodeFile.SQLITE.in(dataDirectory)));
    }

    /** @param sqlite the SQLite file that the server would open, create or migrate; empty if it would use none */
    static NodeHistory ofServer(Path dataDirectory, Optional<Path> sqlite) {
        return new HistoryReader(dataDirectory).read(sqlite, NodeFile.SERVER_CA, NodeFile.AGENT_SERVER_CA);
    }

    NodeIdentity identity();

    default LocalData data() {
        return LocalData.NONE;
    }

    /** Returns true if no server has run here. A former agent is a new server in every respect but its name. */
    default boolean isNewServer() {
        return this instanceof New || this instanceof Agent;
    }

    default boolean hasServed() {
        return this instanceof Served || this instanceof DataLost;
    }
}
