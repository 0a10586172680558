package io.kvorum.sql;

import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.sql.table.Row;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the space quota by etcd's rules: exceeding it raises an alarm, and only deletes are accepted until it is disarmed.
 * Used only by the writing thread.
 */
final class Quota {
    private static final Logger LOG = LoggerFactory.getLogger(Quota.class);
    /** A generous estimate per row that includes page splits in the table and the index. */
    private static final int ROW_BYTES = 16 << 10;

    private final long quotaBytes;
    /** An upper bound on the used size, estimated from the writes since the last size query, so that few transactions need that query. */
    private long maxUsedBytes = Long.MAX_VALUE;

    Quota(long quotaBytes) {
        this.quotaBytes = quotaBytes;
    }

    /** @throws StoreException.Full if no key may be written; the transaction then raises the alarm */
    void rejectWhenFull(BatchTransaction turn) throws SQLException {
        if (quotaBytes == SqlSettings.NO_QUOTA) {
            return;
        }
        if (maxUsedBytes >= quotaBytes) {
            KineTable table = turn.table();
            maxUsedBytes = table.dialect().usedBytes(table.connection());
        }
        boolean isFull = maxUsedBytes >= quotaBytes;
        boolean isAlarmOn = turn.facts().read(Fact.NO_SPACE) != 0;
        if (isFull && !isAlarmOn) {
            turn.facts().write(Fact.NO_SPACE, 1);
            LOG.atError()
                    .addKeyValue("quota-bytes", quotaBytes)
                    .log("database space exceeded; delete unneeded objects or raise the quota");
        }
        if (isFull || isAlarmOn) {
            throw new StoreException.Full(Math.max(maxUsedBytes, quotaBytes), quotaBytes);
        }
    }

    void grew(List<Row> rows) {
        if (quotaBytes == SqlSettings.NO_QUOTA) {
            return;
        }
        for (Row row : rows) {
            long bytes = ROW_BYTES + 2L * (row.value().length() + row.oldBytes());
            maxUsedBytes = Math.max(maxUsedBytes, maxUsedBytes + bytes);
        }
    }
}
