package io.kvorum.sql.table;

import io.kvorum.sql.table.MetadataTables.Fact;
import java.sql.SQLException;
import java.util.List;

/**
 * The rows made obsolete by a range of compacted changes. They are deleted key by key, because the index stores a key's rows together,
 * and oldest first, so that no row outlives the row that replaces it.
 *
 * @param term the term of the lookup; in a later term, the database may be an older copy in which the rows are still current
 * @param behind the change before the range; all rows made obsolete by earlier changes are deleted
 * @param upTo the last change of the range
 * @param left the number of compacted changes after the range
 */
public record CompactedRows(long term, long behind, long upTo, long left, List<Long> ids) {
    /** The number of changes in one batch. A larger batch writes fewer index pages per row. */
    private static final int CHANGES = 20_000;

    public CompactedRows {
        ids = List.copyOf(ids);
    }

    public static CompactedRows next(KineTable table) throws SQLException {
        MetadataTables facts = new MetadataTables(table);
        long term = facts.read(Fact.TERM); // read first, so that the other values are never from an earlier term
        long behind = facts.read(Fact.SWEPT);
        // the row at the compacted revision itself can still be requested, even if it is a deletion
        long last = table.compacted() - 1;
        if (behind >= last) {
            return new CompactedRows(term, behind, behind, 0, List.of());
        }
        long upTo = Math.min(last, table.lastOfNext(CHANGES, behind));
        return new CompactedRows(term, behind, upTo, last - upTo, table.replaced(behind, upTo));
    }

    /** Returns true if all compacted rows are deleted. */
    public boolean isEnd() {
        return behind == upTo;
    }
}
