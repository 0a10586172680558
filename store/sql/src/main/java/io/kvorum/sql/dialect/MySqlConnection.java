package io.kvorum.sql.dialect;

import io.r2dbc.spi.Blob;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.R2dbcNonTransientResourceException;
import io.r2dbc.spi.Row;
import io.r2dbc.spi.RowMetadata;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.mariadb.r2dbc.api.MariadbConnection;
import org.mariadb.r2dbc.api.MariadbResult;
import org.mariadb.r2dbc.api.MariadbStatement;
import org.mariadb.r2dbc.message.flow.AuthenticationFlow;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The subset of JDBC that the store uses, implemented on the reactive driver, because no MySQL JDBC driver has a compatible license. The
 * rest of JDBC's 350 or so methods throw an exception. Not thread-safe.
 */
final class MySqlConnection implements InvocationHandler {
    /** The SQL state of a broken connection. */
    private static final String BROKEN = "08S01";
    /** The error code of errors that originate in the driver. */
    private static final int DRIVERS_OWN = 9000;

    private final MariadbConnection connection;
    private final Duration limit;
    private boolean isClosed;
    private boolean commitsItself = true;

    private MySqlConnection(MariadbConnection connection, Duration limit) {
        this.connection = connection;
        this.limit = limit;
    }

    /** @param limit the timeout of each later call */
    static Connection open(Mono<MariadbConnection> connecting, Duration connectLimit, Duration limit)
            throws SQLException {
        return proxy(Connection.class, new MySqlConnection(awaited(connecting, connectLimit), limit));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Blocks for the result of a reactive call. */
    private static <T> T awaited(Mono<T> result, Duration limit) throws SQLException {
        try {
            T value = result.block(limit);
            if (value == null) {
                throw new SQLException("the driver returned no result", BROKEN);
            }
            return value;
        } catch (R2dbcException e) {
            throw translated(e);
        } catch (RuntimeException e) {
            // the call timed out, or the connection broke
            throw new SQLException("the database did not respond: " + e.getMessage(), BROKEN, e);
        }
    }

    /** Converts a driver exception to an SQLException. While connecting, the driver wraps the server's error. */
    private static SQLException translated(R2dbcException failure) {
        R2dbcException first = failure;
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            first = cause instanceof R2dbcException reported ? reported : first;
        }
        int number = first.getErrorCode();
        boolean isFromServer = number > 0 && number != DRIVERS_OWN;
        return new SQLException(
                first.getMessage(),
                isFromServer || !(first instanceof R2dbcNonTransientResourceException) ? first.getSqlState() : BROKEN,
                number,
                failure);
    }

    /**
     * Returns true if the server rejected a login and the error code is unknown. If the server requested another authentication method,
     * the driver passes on only the message, which may be translated. Only its origin distinguishes it from a broken connection.
     */
    static boolean isLoginRejected(SQLException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof R2dbcNonTransientResourceException error && error.getSqlState() == null) {
                StackTraceElement[] frames = error.getStackTrace();
                if (frames.length > 0 && frames[0].getClassName().startsWith(AuthenticationFlow.class.getName())) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws SQLException {
        Object first = arguments == null ? null : arguments[0];
        return switch (method.getName()) {
            case "prepareStatement" -> statement(String.valueOf(first));
            case "createStatement" -> statement("");
            case "setAutoCommit" -> {
                setAutoCommit(Boolean.TRUE.equals(first));
                yield null;
            }
            case "getAutoCommit" -> commitsItself;
            case "commit" -> run("COMMIT");
            case "rollback" -> run("ROLLBACK");
            case "isClosed" -> isClosed;
            case "isValid" -> !isClosed && isValid();
            case "close" -> {
                close();
                yield null;
            }
            default -> inherited(self, method);
        };
    }

    /** Handles the methods of {@code Object}. */
    private static Object inherited(Object self, Method method) throws SQLException {
        return switch (method.getName()) {
            case "toString" -> method.getDeclaringClass().getSimpleName() + " of MySQL";
            case "hashCode" -> System.identityHashCode(self);
            default -> throw new SQLFeatureNotSupportedException(method.getName());
        };
    }

    private PreparedStatement statement(String text) {
        return proxy(PreparedStatement.class, new BoundStatement(text));
    }

    private void setAutoCommit(boolean should) throws SQLException {
        if (commitsItself != should) {
            run("SET autocommit = " + (should ? 1 : 0));
            commitsItself = should;
        }
    }

    private boolean isValid() {
        try {
            run("DO 1");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            connection.close().subscribe(ignored -> {}, ignored -> {});
        }
    }

    private @Nullable Object run(String text) throws SQLException {
        rowsChanged(connection.createStatement(text));
        return null;
    }

    private int rowsChanged(MariadbStatement statement) throws SQLException {
        return answered(Flux.from(statement.execute())
                        .concatMap(MariadbResult::getRowsUpdated)
                        .reduce(0L, Long::sum))
                .intValue();
    }

    /** After a timeout, the state of the connection is unknown. */
    private <T> T answered(Mono<T> result) throws SQLException {
        if (isClosed) {
            throw new SQLException("the connection is closed", "08003");
        }
        try {
            return awaited(result, limit);
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith("08")) {
                close();
            }
            throw e;
        }
    }

    /** A statement and its parameters, which stay bound until they are replaced. */
    private final class BoundStatement implements InvocationHandler {
        private final String text;
        private final Map<Integer, @Nullable Object> parameters = new TreeMap<>();
        private final List<Map<Integer, @Nullable Object>> batch = new ArrayList<>();

        private BoundStatement(String text) {
            this.text = text;
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws SQLException {
            Object first = arguments == null ? null : arguments[0];
            return switch (method.getName()) {
                case "setString", "setLong", "setInt", "setBytes" -> {
                    parameters.put((Integer) first, arguments == null ? null : arguments[1]);
                    yield null;
                }
                case "executeQuery" -> proxy(ResultSet.class, new Rows(rows(bound(first))));
                case "executeUpdate" -> rowsChanged(bound(first));
                case "execute" -> {
                    rowsChanged(bound(first));
                    yield false;
                }
                case "addBatch" -> {
                    batch.add(new TreeMap<>(parameters));
                    yield null;
                }
                case "executeBatch" -> executeBatch();
                case "close" -> null;
                default -> inherited(self, method);
            };
        }

        private MariadbStatement bound(@Nullable Object itsText) {
            MariadbStatement statement = connection.createStatement(itsText instanceof String own ? own : text);
            bind(statement, 0, parameters);
            return statement;
        }

        /** @param before the number of statement parameters that precede these */
        private static void bind(MariadbStatement statement, int before, Map<Integer, @Nullable Object> parameters) {
            parameters.forEach((place, value) -> {
                if (value == null) {
                    statement.bindNull(before + place - 1, byte[].class);
                } else {
                    statement.bind(before + place - 1, value);
                }
            });
        }

        /** Sends all rows in one statement. Supports only an {@code INSERT} that ends with the parameters of one row. */
        private int[] executeBatch() throws SQLException {
            int[] counts = new int[batch.size()];
            Arrays.fill(counts, Statement.SUCCESS_NO_INFO);
            if (counts.length > 0) {
                String rowText = text.substring(text.lastIndexOf('('));
                MariadbStatement statement =
                        connection.createStatement(text + (", " + rowText).repeat(counts.length - 1));
                int before = 0;
                for (Map<Integer, @Nullable Object> row : batch) {
                    bind(statement, before, row);
                    before += row.size();
                }
                batch.clear();
                rowsChanged(statement);
            }
            return counts;
        }

        private List<List<@Nullable Object>> rows(MariadbStatement statement) throws SQLException {
            return answered(Flux.from(statement.execute())
                    .concatMap(result -> result.map(MySqlConnection::values))
                    .collectList());
        }
    }

    private static List<@Nullable Object> values(Row row, RowMetadata metadata) {
        int count = metadata.getColumnMetadatas().size();
        List<@Nullable Object> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Class<?> type = metadata.getColumnMetadata(i).getJavaType();
            boolean isBinary = type == Blob.class || type == byte[].class || type == ByteBuffer.class;
            values.add(isBinary ? row.get(i, byte[].class) : row.get(i));
        }
        return values;
    }

    /** Iterates over the rows of a result. */
    private static final class Rows implements InvocationHandler {
        private final List<List<@Nullable Object>> rows;
        private int at = -1;

        private Rows(List<List<@Nullable Object>> rows) {
            this.rows = rows;
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws SQLException {
            Object first = arguments == null ? null : arguments[0];
            return switch (method.getName()) {
                case "next" -> ++at < rows.size();
                case "getLong" -> value(first) instanceof Number number ? number.longValue() : 0L;
                case "getInt" -> value(first) instanceof Number number ? number.intValue() : 0;
                case "getString" -> text(value(first));
                case "getBytes" -> value(first);
                case "close" -> null;
                default -> inherited(self, method);
            };
        }

        private @Nullable Object value(@Nullable Object column) throws SQLException {
            if (column instanceof Integer place) {
                return rows.get(at).get(place - 1);
            }
            throw new SQLFeatureNotSupportedException("columns must be accessed by index");
        }

        private static @Nullable String text(@Nullable Object value) {
            return value instanceof byte[] bytes
                    ? new String(bytes, StandardCharsets.UTF_8)
                    : value == null ? null : value.toString();
        }
    }
}
