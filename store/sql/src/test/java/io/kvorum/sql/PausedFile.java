package io.kvorum.sql;

import io.kvorum.sql.dialect.SqliteDialect;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.concurrent.Semaphore;

/** A file that blocks writes while a test holds the permit, to simulate a hanging database. */
class PausedFile extends SqliteDialect {
    final Semaphore writing = new Semaphore(1);

    PausedFile(Path file) {
        super(file);
    }

    @Override
    public void beginWriting(Connection connection) {
        writing.acquireUninterruptibly();
        writing.release();
    }
}
