package io.kvorum.sql;

import io.kvorum.sql.table.SeenChange;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a database that was restored to an older copy: skips past all revisions that clients may have seen and marks the earlier
 * history as compacted, so that clients relist. Equivalent to etcd's {@code --bump-revision} and {@code --mark-compacted}.
 *
 * @param seen the change that the database must contain
 */
record RevisionBump(SeenChange seen) implements BatchTransaction.Work<Long> {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionBump.class);
    /** The number of revisions to skip. It is large, because other servers may have seen higher revisions than this server. */
    private static final long DISTANCE = 1_000_000;

    /** @return the resulting newest revision */
    @Override
    public Long in(BatchTransaction turn) throws SQLException {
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
