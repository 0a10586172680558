package io.kvorum.membership;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where the content of this server's store comes from. */
public enum StoreOrigin {
    /** It is on this disk; what the flags say of beginning and joining is of no interest any more. */
    DISK,
    /** A new cluster begins here. */
    NOTHING,
    /** Other servers send it. */
    CLUSTER;

    private static final String MARK = "has-voted";

    /**
     * @param serverFolder {@code <data-dir>/server}
     * @param isToldToJoin whether the configuration names a server to join
     */
    public static StoreOrigin of(Path serverFolder, boolean isToldToJoin) {
        boolean joins = isToldToJoin || hasKnownServers(serverFolder);
        boolean hasLog = hasLog(serverFolder);
        boolean hasVoted = Files.exists(storeFolder(serverFolder).resolve(MARK));
        // a member that was cut off while it joined goes on joining
        if (hasLog && (hasVoted || !joins)) {
            return DISK;
        }
        return joins ? CLUSTER : NOTHING;
    }

    /** Whether there is an embedded etcd on this disk. */
    public static boolean hasLog(Path serverFolder) {
        return isFilled(storeFolder(serverFolder).resolve("member/wal"));
    }

    /** Whether this server was one of several that each had an embedded etcd. */
    public static boolean hasKnownServers(Path serverFolder) {
        return !KnownServersFile.lastKnownServers(serverFolder).isEmpty();
    }

    /** From now on this disk counts, whatever the flags say. */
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
