package io.kvorum.sql.endpoint;

import io.kvorum.model.OperatorError;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The database that stores the cluster, parsed from the {@code --datastore-…} flags. */
public sealed interface Datastore {
    /**
     * SQLite.
     *
     * @param parameters the parameters of the endpoint; they do not affect the store's guarantees
     */
    record Sqlite(Path file, Map<String, String> parameters) implements Datastore {
        public Sqlite {
            parameters = Map.copyOf(parameters);
        }
    }

    record PostgreSql(Endpoint endpoint, TlsFiles tls) implements Datastore {}

    /** MySQL and MariaDB. */
    record MySql(Endpoint endpoint, TlsFiles tls) implements Datastore {}

    /** K3s's default database of a single server. */
    static Sqlite defaultIn(Path serverDirectory) {
        return new Sqlite(serverDirectory.resolve("db/state.db"), Map.of());
    }

    /**
     * Parses the flags.
     *
     * @param serverDirectory {@code server} in the data directory, which contains the default {@code db/state.db} and is the base of
     *     relative paths
     * @return empty if the endpoint is an etcd cluster
     * @throws OperatorError if the flags specify an unsupported datastore
     */
    static Optional<Datastore> parse(DatastoreFlags flags, Path serverDirectory) {
        String endpoint = flags.endpoint();
        return switch (Endpoint.schemeOf(endpoint)) {
            case "http", "https" -> Optional.empty();
            case "sqlite" -> Optional.of(sqlite(new Endpoint(endpoint).withoutScheme(), serverDirectory));
            case "postgres", "postgresql" ->
                Optional.of(new PostgreSql(new Endpoint(endpoint), tls(flags, serverDirectory)));
            case "mysql" -> Optional.of(new MySql(new Endpoint(endpoint), tls(flags, serverDirectory)));
            default -> {
                if (endpoint.isEmpty() || endpoint.equals("sqlite")) {
                    yield Optional.of(defaultIn(serverDirectory));
                }
                // omits the endpoint, because a password may follow a misspelled scheme
                throw new OperatorError(
                        "--datastore-endpoint: unsupported datastore; use postgres://USER:PASSWORD@HOST:5432/DATABASE, "
                                + "mysql://USER:PASSWORD@tcp(HOST:3306)/DATABASE, sqlite://FILE or the https:// endpoints of an "
                                + "etcd cluster");
            }
        };
    }

    private static Sqlite sqlite(String address, Path serverDirectory) {
        int query = address.indexOf('?');
        String path = query < 0 ? address : address.substring(0, query);
        Map<String, String> parameters = new TreeMap<>();
        if (query >= 0) {
            for (String pair : address.substring(query + 1).split("&")) {
                String[] parts = pair.split("=", 2);
                if (!parts[0].isEmpty()) {
                    parameters.put(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
                }
            }
        }
        Path file = path.isEmpty() ? defaultIn(serverDirectory).file() : serverDirectory.resolve(path);
        return new Sqlite(file, parameters);
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--datastore-endpoint: write % in a parameter as %25");
        }
    }

    private static TlsFiles tls(DatastoreFlags flags, Path serverDirectory) {
        if (flags.certFile().isEmpty() != flags.keyFile().isEmpty()) {
            throw new OperatorError("--datastore-certfile and --datastore-keyfile must be set together");
        }
        return new TlsFiles(
                path(flags.caFile(), serverDirectory),
                path(flags.certFile(), serverDirectory),
                path(flags.keyFile(), serverDirectory));
    }

    private static @Nullable Path path(String text, Path serverDirectory) {
        return text.isEmpty() ? null : serverDirectory.resolve(text);
    }
}
