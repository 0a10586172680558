package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.table.CompactedRows;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.MetadataTables;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.sql.table.Row;
import io.kvorum.store.Fence;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the incremental deletion of compacted rows. */
class CompactionSweepTest {
    private static final KeyRange ALL = KeyRange.prefix(Key.of("k/"));
    private static final int KEYS = 5;
    private static final int KEPT_CHANGES = 6;

    @TempDir
    Path directory;

    private KineTable table;
    private Fence fence;

    @BeforeEach
    void open() throws SQLException {
        SqliteDialect dialect = new SqliteDialect(directory.resolve("state.db"));
        SqlStore.open(dialect, SqlSettings.DEFAULT, InstantSource.system()).close();
        table = new KineTable(dialect.connect(), dialect);
        table.connection().setAutoCommit(false);
        fence = new Fence(new MetadataTables(table).read(Fact.TERM));
    }

    @AfterEach
    void close() {
        table.closeQuietly();
    }

    private BatchTransaction turn() throws SQLException {
        return new BatchTransaction(table, new Quota(SqlSettings.NO_QUOTA), 0, table.newest(), table.compacted());
    }

    private void write(Operation operation) throws SQLException {
        BatchTransaction turn = turn();
        turn.transact(new Operation.Txn(List.of(), List.of(operation), List.of()), null);
        turn.table().connection().commit();
    }

    /** Repeatedly puts and deletes a few keys, and compacts all but the last changes. */
    private void writeHistory() throws SQLException {
        Random random = new Random(3);
        for (int i = 0; i < 60; i++) {
            Key key = Key.of("k/" + random.nextInt(KEYS));
            write(
                    random.nextInt(3) == 0
                            ? new Operation.DeleteRange(KeyRange.single(key), false)
                            : new Operation.Put(key, Bytes.utf8("v" + i), LeaseId.NONE, false, false, false));
        }
        turn().compact(new Revision(table.newest() - KEPT_CHANGES + 1));
    }

    private List<Row> standing() throws SQLException {
        return table.standing(ALL, KineTable.NEWEST, Long.MAX_VALUE);
    }

    private long rows() throws SQLException {
        return table.changes(0, table.newest(), Integer.MAX_VALUE).rows().size();
    }

    @Test
    void readsAreUnchangedWhereverTheDeletionOfCompactedRowsStops() throws SQLException {
        writeHistory();
        List<Row> before = standing();
        CompactedRows rows = CompactedRows.next(table);
        for (int gone = 0; gone < rows.ids().size(); gone++) {
            assertThat(turn().sweep(fence, rows, gone, 1)).isEqualTo(gone + 1);
            assertThat(standing()).as("with %d rows removed", gone + 1).isEqualTo(before);
        }
        assertThat(CompactedRows.next(table).isEnd()).isTrue();
        assertThat(rows()).isLessThanOrEqualTo(KEYS + KEPT_CHANGES);
    }

    @Test
    void interruptedDeletionOfCompactedRowsRestartsAndCompletes() throws SQLException {
        writeHistory();
        CompactedRows rows = CompactedRows.next(table);
        int _ = turn().sweep(fence, rows, 0, rows.ids().size() / 2);

        CompactedRows again = CompactedRows.next(table);
        int gone = 0;
        while (gone < again.ids().size()) { // a step stops when its time is up
            gone = turn().sweep(fence, again, gone, Integer.MAX_VALUE);
        }

        assertThat(CompactedRows.next(table).isEnd()).isTrue();
        assertThat(rows()).isLessThanOrEqualTo(KEYS + KEPT_CHANGES);
    }

    @Test
    void rowsFoundInAnotherCopyOfTheDatabaseAreNotDeleted() throws SQLException {
        writeHistory();
        CompactedRows found = CompactedRows.next(table);
        long before = rows();
        for (CompactedRows other : List.of(
                new CompactedRows(found.term() - 1, found.behind(), found.upTo(), 0, found.ids()),
                new CompactedRows(found.term(), found.behind() + 1, found.upTo(), 0, found.ids()),
                new CompactedRows(found.term(), found.behind(), table.compacted(), 0, found.ids()))) {
            assertThat(turn().sweep(fence, other, 0, Integer.MAX_VALUE))
                    .isEqualTo(found.ids().size());
            assertThat(rows()).isEqualTo(before);
        }
    }
}
