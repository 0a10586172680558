package io.kvorum.membership;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The source of this server's initial store content. */
public enum StoreOrigin {
    /** The store is on this disk; the flags for creating and joining a cluster are ignored. */
    DISK,
    /** This server creates a new cluster. */
    NOTHING,
    /** Other servers replicate it to this one. */
    CLUSTER;

    private static final String MARK = "has-voted";

    /**
     * @param serverFolder {@code <data-dir>/server}
     * @param isToldToJoin true if the configuration names a server to join
     */
    public static StoreOrigin of(Path serverFolder, boolean isToldToJoin) {
        boolean joins = isToldToJoin || hasKnownServers(serverFolder);
        boolean hasLog = hasLog(serverFolder);
        boolean hasVoted = Files.exists(storeFolder(serverFolder).resolve(MARK));
        // an interrupted join resumes
        if (hasLog && (hasVoted || !joins)) {
            return DISK;
        }
        return joins ? CLUSTER : NOTHING;
    }

    /** Returns true if this disk has an embedded etcd. */
    public static boolean hasLog(Path serverFolder) {
        return isFilled(storeFolder(serverFolder).resolve("member/wal"));
    }

    /** Returns true if this server was part of a multi-server embedded etcd cluster. */
    public static boolean hasKnownServers(Path serverFolder) {
        return !KnownServersFile.lastKnownServers(serverFolder).isEmpty();
    }

    /** From now on, the store on this disk is used regardless of the flags. */
    public static void markVoted(Path storeFolder) {
        Path mark = storeFolder.resolve(MARK);
        if (!Files.exists(mark)) {
            AtomicFile.write(mark, "", "rw-------");
        }
    }

    public static Path storeFolder(Path serverFolder) {
        return serverFolder.resolve("db/etcd");
    }

    private static boolean isFilled(Path folder) {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            return entries.iterator().hasNext();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + folder, e);
        }
    }
}
