package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.model.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** SQLite: one file, one server. */
public class SqliteDialect implements Dialect {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteDialect.class);
    private static final int BUSY_MILLIS = 10_000;
    /**
     * The page size. It is small because even the smallest change writes one table page and one index page. Large values use several
     * pages.
     */
    public static final int PAGE_BYTES = 2048;

    /** The log size that triggers a checkpoint. With fewer checkpoints, fewer pages are written twice. */
    private static final int CHECKPOINT_BYTES = 32 << 20;

    /** The maximum page cache of each connection. */
    private static final int CACHE_KIBIBYTES = 8192;

    private static final int LOG_LIMIT_BYTES = 64 << 20;
    private static final int PAGES_A_STEP = 500;
    private static final int SPARE_PAGES = 1000;
    private static final int INCREMENTAL = 2;
    /** A K3s file with more data than this is not converted, because the conversion reads or copies all of it. */
    private static final long CONVERTED_BYTES = 256 << 20;

    /** Names that SQLite would convert to a number and return reformatted, because older K3s files declare the column as an integer. */
    private static final Pattern NUMBER = Pattern.compile("\\s*[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?\\s*");

    private static final String TABLE = """
                CREATE TABLE IF NOT EXISTS kine (
                    id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, created INTEGER, deleted INTEGER,
                    create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB)""";

    /** The only index that Kvorum needs. K3s's other indexes serve no Kvorum statement, and cost a page or two for each row. */
    private static final String INDEX = "kine_name_prev_revision_uindex";

    private final Path file;
    private final SqliteWal log;
    private final SqliteWalFiles logFiles;
    private final SqliteSequence idCount = new SqliteSequence();
    private final SqliteCheckpoints checkpoints;

    public SqliteDialect(Path file) {
        this.file = file;
        this.log = new SqliteWal(file);
        this.logFiles = new SqliteWalFiles(file);
        this.checkpoints = new SqliteCheckpoints(this::connect, log::syncDatabase, logFiles, CHECKPOINT_BYTES);
    }

    @Override
    public String describe(SQLException e) {
        return switch (failure(e)) {
            case LOCKED -> file + " is in use by another process; stop it first (K3s: systemctl stop k3s)";
            case DAMAGED ->
                file + " is damaged or is not a SQLite database; restore it from a backup: " + e.getMessage();
            case FULL -> "there is no disk space left for " + file + "; free space on its disk";
            case CONFLICT, AWAY, OTHER -> file + " cannot be opened: " + e.getMessage();
        };
    }

    /** Checks that no other process has the file open, drops the indexes that only K3s needs, and enables shrinking of the file. */
    @Override
    public void prepare() throws SQLException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        try {
            if (!Files.isDirectory(directory)) { // this may create the data directory of a new server
                Files.createDirectories(directory, mode("rwx------"));
            }
            if (!Files.exists(
                    file)) { // the file will contain Secrets, and the write-ahead log inherits the file's mode
                Files.createFile(file, mode("rw-------"));
            }
            SqliteLibrary.provideIn(directory);
        } catch (IOException e) {
            if (DiskSpace.isShortage(e)) {
                throw new SQLiteException(e.getMessage(), SQLiteErrorCode.SQLITE_FULL);
            }
            throw new OperatorError("the directory of " + file + " cannot be created: " + e.getMessage(), e);
        }
        SQLiteConfig alone = new SQLiteConfig();
        alone.setBusyTimeout(BUSY_MILLIS);
        alone.setLockingMode(SQLiteConfig.LockingMode.EXCLUSIVE);
        Connection connection = alone.createConnection(url());
        try (Statement statement = connection.createStatement()) {
            // set before the first page is written; changing the layout later requires copying the whole file
            if (number(connection, "PRAGMA page_count") == 0) { // setting it is a write, which a full disk rejects
                setLayout(statement);
            }
            statement.execute("BEGIN IMMEDIATE");
            statement.execute(TABLE);
            statement.execute("COMMIT");
            if (usedBytes(connection) <= CONVERTED_BYTES) {
                convert(connection, statement);
            }
        } finally {
            logFiles.closeKeepingLog(connection);
        }
    }

    /** Sets the layout of a file that is new or about to be copied. */
    private static void setLayout(Statement statement) throws SQLException {
        statement.execute("PRAGMA page_size = " + PAGE_BYTES);
        statement.execute("PRAGMA auto_vacuum = INCREMENTAL");
    }

    @Override
    public long usedBytes(Connection connection) throws SQLException {
        long pages = number(connection, "PRAGMA page_count") - number(connection, "PRAGMA freelist_count");
        return pages * number(connection, "PRAGMA page_size");
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }

    /**
     * Drops the indexes that only K3s needs, and converts the file to Kvorum's page size and vacuum mode. Without enough disk space, the
     * file is used unconverted.
     */
    private void convert(Connection connection, Statement statement) throws SQLException {
        try {
            for (String index : k3sIndexes(statement)) {
                statement.execute("DROP INDEX " + index);
            }
            if (number(connection, "PRAGMA auto_vacuum") != INCREMENTAL
                    || number(connection, "PRAGMA page_size") != PAGE_BYTES) {
                copy(connection, statement);
            }
        } catch (SQLException e) {
            if (failure(e) == Failure.DAMAGED) {
                throw e;
            }
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to convert the database file; the next start retries");
        }
    }

    /**
     * Rewrites the file with the new layout. Needs free space of up to three times the size of the data, on a disk that pods may also
     * write to.
     */
    private void copy(Connection connection, Statement statement) throws SQLException {
        long bytes = usedBytes(connection);
        if (spaceBytes() < 3 * bytes) {
            throw new SQLException("its disk has no space for a copy of %d MiB".formatted(bytes >> 20));
        }
        LOG.atInfo()
                .addKeyValue("file", file)
                .addKeyValue("bytes", bytes)
                .log("converting the database file to a smaller page size; this happens once and may take minutes on "
                        + "a slow disk");
        if (sizeBytes(connection) > 2 * bytes) {
            // the free pages are dropped only in write-ahead log mode
            statement.execute("VACUUM");
        }
        // with a write-ahead log, the page size would not change
        statement.execute("PRAGMA journal_mode = DELETE");
        setLayout(statement);
        statement.execute("VACUUM");
    }

    public long spaceBytes() {
        try {
            return DiskSpace.freeBytes(file);
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * Returns the names of the indexes that only K3s needs; K3s recreates them at startup. Indexes that an operator added are not
     * included.
     */
    private static List<String> k3sIndexes(Statement statement) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet found = statement.executeQuery(
                "SELECT name FROM pragma_index_list('kine') WHERE name GLOB 'kine_[a-z_]*' AND NOT \"unique\"")) {
            while (found.next()) {
                names.add(found.getString(1));
            }
        }
        return names;
    }

    private String url() {
        return "jdbc:sqlite:" + file.toAbsolutePath();
    }

    /**
     * Opens a connection with {@code synchronous} set to NORMAL, as in K3s, so SQLite syncs only at checkpoints. {@link #sync} makes
     * later commits durable before they are acknowledged.
     */
    @Override
    public Connection connect() throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
        config.setBusyTimeout(BUSY_MILLIS);
        config.setTransactionMode(SQLiteConfig.TransactionMode.IMMEDIATE);
        config.setCacheSize(-CACHE_KIBIBYTES);
        // otherwise the driver queries the last ID after each row
        config.setGetGeneratedKeys(false);
        config.setPragma(SQLiteConfig.Pragma.JOURNAL_SIZE_LIMIT, Integer.toString(LOG_LIMIT_BYTES));
        Connection connection = logFiles.connect(config);
        try {
            checkpoints.limit(connection);
            // SQLite creates its log at the first read
            number(connection, "PRAGMA schema_version");
            log.open();
            return connection;
        } catch (IOException e) {
            connection.close();
            throw new SQLException("failed to open the SQLite files for syncing: " + e.getMessage(), e);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void sync() throws IOException {
        log.sync();
    }

    @Override
    public void close() {
        checkpoints.close();
        logFiles.close();
        log.close();
    }

    @Override
    public List<String> schema() {
        return List.of(TABLE, "CREATE UNIQUE INDEX IF NOT EXISTS " + INDEX + " ON kine (name, prev_revision)");
    }

    /**
     * Only prepares the WAL. The driver has already started the transaction: a connection without auto-commit holds the file's
     * write lock.
     */
    @Override
    public void beginWriting(Connection connection) throws SQLException {
        logFiles.reserveIndex();
        checkpoints.beforeWriting(connection);
    }

    @Override
    public void added(Connection connection, long newest) throws SQLException {
        idCount.added(connection, newest);
    }

    @Override
    public void endWriting(Connection connection, long newest) throws SQLException {
        logFiles.reserveIndex();
        idCount.settle(connection, newest);
        connection.commit();
    }

    @Override
    public Failure failure(SQLException e) {
        if (!(e instanceof SQLiteException failed)) {
            return Failure.OTHER;
        }
        SQLiteErrorCode code = failed.getResultCode();
        // SQLite does not report an exceeded quota or a file that it cannot create as SQLITE_FULL
        if ((code == SQLiteErrorCode.SQLITE_IOERR_WRITE || code == SQLiteErrorCode.SQLITE_CANTOPEN)
                && DiskSpace.isFull(file.toAbsolutePath().resolveSibling(""))) {
            return Failure.FULL;
        }
        return switch (SQLiteErrorCode.getErrorCode(code.code & 0xff)) {
            case SQLITE_CONSTRAINT -> Failure.CONFLICT;
            case SQLITE_FULL -> Failure.FULL;
            case SQLITE_CORRUPT, SQLITE_NOTADB -> Failure.DAMAGED;
            case SQLITE_BUSY, SQLITE_LOCKED -> Failure.LOCKED;
            default -> Failure.OTHER;
        };
    }

    @Override
    public long sizeBytes(Connection connection) throws SQLException {
        return number(connection, "PRAGMA page_count") * number(connection, "PRAGMA page_size");
    }

    private static long number(Connection connection, String question) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet answer = statement.executeQuery(question)) {
            return answer.next() ? answer.getLong(1) : 0;
        }
    }

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public boolean keeps(String name) {
        return name.startsWith("/") || !NUMBER.matcher(name).matches();
    }

    /** Returns false: with SQLite, many simple queries use less CPU time than one large query. */
    @Override
    public boolean isRemote() {
        return false;
    }

    /** Wraps the query in a subquery, because SQLite does not allow parentheses around the parts of a union. */
    @Override
    public String partOfUnion(String question) {
        return "SELECT * FROM (" + question + ")";
    }

    /** Releases some free pages of the file, but keeps a reserve for future rows. */
    @Override
    public long shrink(Connection connection) throws SQLException {
        long spare = Math.max(SPARE_PAGES, number(connection, "PRAGMA page_count") / 8);
        if (number(connection, "PRAGMA freelist_count") < spare + PAGES_A_STEP) {
            return 0;
        }
        long before = sizeBytes(connection);
        try (Statement statement = connection.createStatement()) {
            // executeUpdate() runs to completion; execute() would free only one page
            statement.executeUpdate("PRAGMA incremental_vacuum(" + PAGES_A_STEP + ")");
        }
        return before - sizeBytes(connection);
    }
}
