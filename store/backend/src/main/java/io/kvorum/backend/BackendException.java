package io.kvorum.backend;

import io.kvorum.model.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;

/** A failed database operation. A batch that fails with this exception has changed nothing. */
public abstract sealed class BackendException extends RuntimeException {
    private static final long NEARLY_FULL_BYTES = 16 << 20;
    private static final int EIO = 5;
    private static final int ENOSPC = 28;
    private static final int EROFS = 30;
    private static final int EDQUOT = 122;
    private static final int MDB_CORRUPTED = -30796;
    private static final int MDB_PAGE_NOTFOUND = -30797;
    private static final int MDB_VERSION_MISMATCH = -30794;
    private static final int MDB_INVALID = -30793;
    private static final int MDB_MAP_FULL = -30792;
    private static final int MDB_READERS_FULL = -30790;

    private BackendException(String message) {
        super(message);
    }

    /** The disk or LMDB's memory map is full. The same batch may succeed later. */
    public static final class NoSpace extends BackendException {
        NoSpace(Path directory, String reason) {
            super("no space left for the database in %s: %s".formatted(directory, reason));
        }
    }

    /** The database file is corrupt. */
    public static final class Corrupt extends BackendException {
        private final String reason;

        public Corrupt(Path directory, String reason) {
            super("the database in %s is damaged: %s; restore a snapshot, or remove the directory and rejoin the member"
                    .formatted(directory, reason));
            this.reason = reason;
        }

        /** Returns the damage, without the remedy. */
        public String reason() {
            return reason;
        }
    }

    /** No read view became available within the caller's timeout. */
    public static final class TooManyViews extends BackendException {
        TooManyViews(Path directory, int limit) {
            super("all %d read transactions of the database in %s are in use".formatted(limit, directory));
        }
    }

    /** The database cannot be used, for example because of permissions, a disk failure or a version mismatch. */
    public static sealed class Unusable extends BackendException {
        public Unusable(Path directory, String reason) {
            super("the database in %s cannot be used: %s".formatted(directory, reason));
        }
    }

    /** An I/O error on a disk that has free space: a disk failure, or a short write just before space was freed. */
    static final class InputOutput extends Unusable {
        private InputOutput(Path directory, String reason) {
            super(directory, reason + "; check the kernel log for disk errors");
        }
    }

    /** LMDB failed to write a meta page, and rejects all transactions until the environment is reopened. */
    static final class Panic extends Unusable {
        private Panic(Path directory, String reason) {
            super(directory, reason);
        }
    }

    /** The backend is closed. */
    public static final class Closed extends BackendException {
        Closed(Path directory) {
            super("the database in %s is closed".formatted(directory));
        }
    }

    static void check(int code, String act, Path directory, Lmdb lmdb) {
        if (code != Lmdb.SUCCESS) {
            throw of(code, act, directory, lmdb);
        }
    }

    static BackendException of(int code, String act, Path directory, Lmdb lmdb) {
        String reason = "%s: %s (%d)".formatted(act, lmdb.strerror(code), code);
        return switch (code) {
            case MDB_MAP_FULL -> new NoSpace(directory, reason + "; compact, delete or raise the quota");
            case ENOSPC, EDQUOT -> new NoSpace(directory, reason + "; free space on its disk");
            case MDB_CORRUPTED, MDB_PAGE_NOTFOUND, MDB_INVALID -> new Corrupt(directory, reason);
            case MDB_VERSION_MISMATCH ->
                new Unusable(directory, reason + "; it was written by a different LMDB version");
            case MDB_READERS_FULL -> new Unusable(directory, reason + "; another process has it open");
            case Lmdb.PANIC -> new Panic(directory, reason);
            case EIO -> inputOutput(directory, reason);
            case EROFS -> new Unusable(directory, reason + "; the file system has become read-only");
            default -> new Unusable(directory, reason);
        };
    }

    /** Converts a failure of code that writes database files without LMDB. */
    public static BackendException of(IOException failure, Path directory) {
        String reason = String.valueOf(failure);
        return DiskSpace.isShortage(failure)
                ? new NoSpace(directory, reason + "; free space on its disk")
                : inputOutput(directory, reason);
    }

    /** LMDB reports a short write on a full disk as an I/O error. */
    private static BackendException inputOutput(Path directory, String reason) {
        try {
            long left = DiskSpace.freeBytes(directory);
            if (left < NEARLY_FULL_BYTES) {
                return new NoSpace(
                        directory, "%s; its disk has %d bytes left, free space on it".formatted(reason, left));
            }
        } catch (IOException e) {
            return new Unusable(directory, reason + "; failed to read the free space of its disk: " + e);
        }
        return DiskSpace.isFull(directory)
                ? new NoSpace(directory, reason + "; free space or inodes on its disk, or raise the disk quota")
                : new InputOutput(directory, reason);
    }
}
