package io.kvorum.membership;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The source of this server's initial store content. */
public enum StoreOrigin {
    /** The store is on this disk; the flags for creating and joining a cluster are ignored. */
    DISK,
    /** This server creates a new cluster. */
    NOTHING,
    /** The other servers replicate the store to this server. */
    CLUSTER;

    /**
     * @param serverDirectory {@code <data-dir>/server}
     * @param isToldToJoin true if the configuration names a server to join
     */
    public static StoreOrigin of(Path serverDirectory, boolean isToldToJoin) {
        boolean joins = isToldToJoin || hasKnownServers(serverDirectory);
        boolean hasLog = hasLog(serverDirectory);
        // an interrupted join resumes
        if (hasLog && (hasVoted(serverDirectory) || !joins || wasOnlyMember(serverDirectory))) {
            return DISK;
        }
        return joins ? CLUSTER : NOTHING;
    }

    /** Returns true if this disk has an embedded etcd. */
    public static boolean hasLog(Path serverDirectory) {
        return isFilled(NodeFile.RAFT_LOG.inServer(serverDirectory));
    }

    /** Returns true if this server was part of a multi-server embedded etcd cluster. */
    public static boolean hasKnownServers(Path serverDirectory) {
        return !KnownServersFile.lastKnownServers(serverDirectory).isEmpty();
    }

    /** Returns true if the member on this disk has completed its first start or its join. */
    public static boolean hasVoted(Path serverDirectory) {
        return Files.exists(NodeFile.ETCD_VOTED.inServer(serverDirectory));
    }

    /** Records that this server's member is a voter. From then on, the store on this disk is used regardless of the flags. */
    public static void markVoted(Path storeDirectory) {
        Path mark = storeDirectory.resolve(NodeFile.ETCD_VOTED.path().getFileName());
        if (!Files.exists(mark)) {
            AtomicFile.write(mark, "", "rw-------");
        }
    }

    public static Path storeDirectory(Path serverDirectory) {
        return NodeFile.ETCD.inServer(serverDirectory);
    }

    private static boolean isFilled(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return entries.iterator().hasNext();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + directory, e);
        }
    }

    /** A join saves the list of servers only when it is complete, so this holds even if the marker file was lost. */
    private static boolean wasOnlyMember(Path serverDirectory) {
        Optional<String> cluster = text(storeDirectory(serverDirectory).resolve("cluster-id"));
        return cluster.isPresent() && cluster.equals(text(KnownServersFile.in(serverDirectory)));
    }

    private static Optional<String> text(Path file) {
        return FileDamage.text(file).map(String::strip);
    }
}
