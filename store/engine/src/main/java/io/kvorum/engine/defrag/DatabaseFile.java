package io.kvorum.engine.defrag;

/** One member's database file, as automatic defragmentation sees it. Thread-safe. */
public interface DatabaseFile {
    /** @throws io.kvorum.store.StoreException if the store has stopped */
    Usage usage();

    /** Returns false while the member has a problem such as a full disk, or while the cluster has a CORRUPT alarm. */
    boolean isHealthy();

    /** Returns true during any defragmentation, including one that a client requested. */
    boolean isDefragmenting();

    long appliedIndex();

    /** Replaces the file with a compact copy. Blocks. */
    void defragment();

    /**
     * The sizes of the file and its disk.
     *
     * @param spareBytes the disk space that a copy may use
     * @param isCompacting true while compacted history is still being deleted
     */
    record Usage(long sizeBytes, long inUseBytes, long spareBytes, boolean isCompacting) {}
}
