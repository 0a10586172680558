package io.kvorum.sql;

import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the database has gone back to an older copy, goes on behind all revisions that anybody can have seen, with the
 * history before them compacted: clients hear that their revision is too old and list again. etcd has
 * {@code --bump-revision} and {@code --mark-compacted} for this.
 *
 * @param seen what must be there
 */
record RevisionBump(SeenChange seen) implements Turn.Work<Long> {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionBump.class);
    /** Other servers may have seen more than this one. */
    private static final long DISTANCE = 1_000_000;

    /** @return the newest revision now */
    @Override
    public Long in(Turn turn) throws SQLException {
        if (seen.isMissing(turn.table(), turn.compacted())) {
            long found = turn.newest();
            turn.skipTo(Math.max(found, seen.revision()) + DISTANCE);
            LOG.atWarn()
                    .addKeyValue("seen", seen.revision())
                    .addKeyValue("found", found)
                    .addKeyValue("goesOnAt", turn.newest())
                    .log("the database was restored from an older copy; all clients must relist");
        }
        return turn.newest();
    }
}
