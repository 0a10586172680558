package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.store.StoreException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DatabaseTest {
    private static final class AbsentDialect extends SqliteDialect {
        private boolean isClosed;

        private AbsentDialect() {
            super(Path.of("none"));
        }

        @Override
        public void prepare() throws SQLException {
            throw new SQLException("connection refused");
        }

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public Failure failure(SQLException e) {
            return Failure.AWAY;
        }
    }

    @Test
    void openingAnUnreachableDatabaseLeaksNoResources() {
        AbsentDialect dialect = new AbsentDialect();

        assertThatThrownBy(() -> SqlStore.open(dialect, SqlSettings.DEFAULT, () -> Instant.EPOCH))
                .isInstanceOf(StoreException.NoQuorum.class);
        assertThat(dialect.isClosed).isTrue();
    }

    @Test
    void outageErrorMentionsTheDatabaseAndNotMembers() {
        try (var database = new Database(new AbsentDialect(), SqlSettings.DEFAULT, () -> Instant.EPOCH)) {
            assertThat(database.rejection(new SQLException("connection refused")))
                    .isInstanceOf(StoreException.NoQuorum.class)
                    .hasMessage("the database has been unreachable since 1970-01-01T00:00:00Z: connection refused");
        }
    }
}
