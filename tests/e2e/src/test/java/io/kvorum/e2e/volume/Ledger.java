package io.kvorum.e2e.volume;

import io.kvorum.model.UrlHost;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Inserts numbers into PostgreSQL through each node, and records the acknowledged ones outside the guests. Thread-safe. */
final class Ledger implements AutoCloseable {
    private final GuestSite site;
    private final AtomicLong next = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> latest = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    Ledger(GuestSite site, String... hosts) {
        this.site = site;
        // The driver sends the default time zone, and the image knows only this one.
        TimeZone.setDefault(TimeZone.getTimeZone("GMT"));
        for (String host : hosts) {
            // The second writer outlasts a freeze, so it receives any acknowledgement that a fenced pod sends.
            List.of(3, 90).forEach(seconds -> Thread.ofVirtual().start(() -> write(host, seconds)));
        }
    }

    private void write(String host, int timeoutSeconds) {
        while (!isClosed) {
            try (Connection connection = connect(host, timeoutSeconds);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE IF NOT EXISTS ledger (number bigint)");
                while (!isClosed) {
                    long number = next.incrementAndGet();
                    statement.execute("INSERT INTO ledger VALUES (" + number + ")");
                    acknowledged.add(number);
                    latest.merge(host, number, Math::max);
                    LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
                }
            } catch (SQLException _) {
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            }
        }
    }

    private Connection connect(String host, int timeoutSeconds) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:30432/postgres?user=postgres&sslmode=disable&connectTimeout=1&socketTimeout=%d"
                        .formatted(UrlHost.of(site.lab.address(host)), timeoutSeconds));
    }

    /** Waits for the commit of a transaction that begins after this call. */
    void awaitCommit(String... hosts) {
        long before = next.get();
        site.until(
                "a commit through " + List.of(hosts),
                () -> Stream.of(hosts).anyMatch(host -> latest.getOrDefault(host, 0L) > before));
    }

    /** Returns the acknowledged numbers that the database lacks. */
    Set<Long> missing() {
        Set<Long> missing = new TreeSet<>(acknowledged);
        site.until("a read of the ledger", () -> {
            String owner = site.owner();
            try (Connection connection = connect(owner.isEmpty() ? "h2" : owner, 30);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT number FROM ledger")) {
                while (rows.next()) {
                    missing.remove(rows.getLong(1));
                }
                return true;
            } catch (SQLException _) {
                return false;
            }
        });
        return missing;
    }

    int commits() {
        return acknowledged.size();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
