package io.kvorum.mvcc.storage;

/** The index has a revision whose record is not on disk: it was compacted during the read, or the file is damaged. */
public final class RecordMissing extends RuntimeException {
    RecordMissing(RevisionKey revision) {
        super("the record of revision %d.%d is not on disk; it was compacted during the read, or the file is damaged"
                .formatted(revision.main(), revision.sub()));
    }
}
