package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.Row;
import io.kvorum.store.StoreException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchTransactionTest {
    private static final int ROUNDS = 50;
    private static final int CLIENTS = 20;
    private static final List<String> KEYS = List.of("a", "b", "c/1", "c/2", "c/3", "d");

    @TempDir
    Path directory;

    private final List<KineTable> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(KineTable::closeQuietly);
    }

    private KineTable open(String name) throws SQLException {
        SqliteDialect dialect = new SqliteDialect(directory.resolve(name));
        SqlStore.open(dialect, SqlSettings.DEFAULT, InstantSource.system()).close();
        Connection connection = dialect.connect();
        KineTable table = new KineTable(connection, dialect);
        opened.add(table);
        connection.setAutoCommit(false);
        return table;
    }

    @Test
    void batchedTransactionsBehaveAsIfRunSeparately() throws SQLException {
        Random random = new Random(7);
        KineTable shared = open("shared.db");
        KineTable single = open("single.db");
        for (int round = 0; round < ROUNDS; round++) {
            List<ClientTxn> txns = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                txns.add(ClientTxn.of(txn(random, 2), null));
            }
            List<Object> outcomes = new ArrayList<>();
            for (ClientTxn txn : txns) {
                outcomes.addAll(inOneTurn(single, List.of(txn)));
            }

            assertThat(inOneTurn(shared, txns)).as("round %d", round).isEqualTo(outcomes);
            assertThat(rows(shared)).as("round %d", round).isEqualTo(rows(single));
        }
        assertThat(shared.newest()).isGreaterThan(ROUNDS);
    }

    /** The response or the error of each transaction. */
    private static List<Object> inOneTurn(KineTable table, List<ClientTxn> txns) throws SQLException {
        BatchTransaction turn =
                new BatchTransaction(table, new Quota(SqlSettings.NO_QUOTA), 0, table.newest(), table.compacted());
        Set<Key> keys = new LinkedHashSet<>();
        txns.forEach(txn -> keys.addAll(txn.keys()));
        turn.readAhead(keys);
        List<Object> outcomes = new ArrayList<>();
        for (ClientTxn txn : txns) {
            try {
                outcomes.add(txn.in(turn));
            } catch (StoreException e) {
                outcomes.add(String.valueOf(e.getMessage()));
            }
        }
        turn.table().connection().commit();
        return outcomes;
    }

    private static List<Row> rows(KineTable table) throws SQLException {
        return table.changes(0, table.newest(), Integer.MAX_VALUE).rows();
    }

    private static Operation.Txn txn(RandomGenerator random, int depth) {
        List<Compare> compares = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            compares.add(compare(random));
        }
        return new Operation.Txn(compares, operations(random, depth), operations(random, depth));
    }

    private static Compare compare(RandomGenerator random) {
        Compare.Relation relation = random.nextBoolean() ? Compare.Relation.EQUAL : Compare.Relation.GREATER;
        return random.nextBoolean()
                ? new Compare.OfNumber(range(random), Compare.Target.VERSION, relation, random.nextInt(3))
                : new Compare.OfValue(range(random), relation, value(random));
    }

    private static List<Operation> operations(RandomGenerator random, int depth) {
        List<Operation> operations = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            operations.add(
                    switch (random.nextInt(depth > 0 ? 6 : 5)) {
                        case 0, 1 ->
                            new Operation.Put(
                                    key(random), value(random), LeaseId.NONE, true, random.nextInt(4) == 0, false);
                        case 2 -> new Operation.DeleteRange(range(random), true);
                        case 3 -> new Operation.Range(range(random));
                        case 4 -> new Operation.Range(range(random), new Revision(1 + random.nextInt(ROUNDS)), 0);
                        default -> txn(random, depth - 1);
                    });
        }
        return operations;
    }

    private static Key key(RandomGenerator random) {
        return Key.of(KEYS.get(random.nextInt(KEYS.size())));
    }

    private static KeyRange range(RandomGenerator random) {
        return random.nextInt(4) == 0 ? KeyRange.prefix(Key.of("c/")) : KeyRange.single(key(random));
    }

    private static Bytes value(RandomGenerator random) {
        return Bytes.utf8("v" + random.nextInt(5));
    }
}
