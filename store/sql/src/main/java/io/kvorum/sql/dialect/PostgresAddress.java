package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.endpoint.Endpoint;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code postgres://user:password@host:port/database?parameter=value}, with K3s's defaults for omitted parts.
 *
 * @param hosts a comma-separated list of {@code host:port}
 * @param parameters by their libpq names, such as {@code sslmode}
 */
record PostgresAddress(String hosts, String user, String password, String database, Map<String, String> parameters) {
    private static final String FORM = "postgres://USER:PASSWORD@HOST:5432/DATABASE";
    private static final String DEFAULT_DATABASE = "kubernetes";
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^]]*]|[^:]*)(:\\d*)?");

    PostgresAddress {
        parameters = Map.copyOf(parameters);
    }

    static PostgresAddress of(Endpoint endpoint) {
        String text = endpoint.withoutScheme();
        int query = text.indexOf('?');
        Map<String, String> parameters = query < 0 ? Map.of() : parameters(text.substring(query + 1));
        String address = query < 0 ? text : text.substring(0, query);
        int slash = address.indexOf('/');
        String database = slash < 0 ? "" : decoded(address.substring(slash + 1));
        String authority = slash < 0 ? address : address.substring(0, slash);
        int at = authority.lastIndexOf('@');
        String hosts = authority.substring(at + 1);
        rejectCutOff(hosts, slash < 0 ? "" : address.substring(slash + 1));
        String host = parameters.getOrDefault("host", "");
        if (host.startsWith("/")) {
            throw new OperatorError("--datastore-endpoint: PostgreSQL is supported only over TCP, not over the socket "
                    + host + "; write " + FORM);
        }
        String[] account = at < 0 ? new String[0] : authority.substring(0, at).split(":", 2);
        boolean isBare = text.isEmpty();
        return new PostgresAddress(
                withPort(hosts.isEmpty() ? host.isEmpty() ? "localhost" : host : hosts, parameters.get("port")),
                account.length > 0 ? decoded(account[0]) : parameters.getOrDefault("user", "postgres"),
                account.length > 1
                        ? decoded(account[1])
                        : parameters.getOrDefault("password", isBare ? "postgres" : ""),
                database.isEmpty()
                        ? parameters.getOrDefault("dbname", parameters.getOrDefault("database", DEFAULT_DATABASE))
                        : database,
                parameters);
    }

    private static String withPort(String hosts, @Nullable String port) {
        if (port == null) {
            return hosts;
        }
        if (!port.matches("\\d{1,5}")) {
            throw new OperatorError("--datastore-endpoint: the parameter port must be one number; the form is " + FORM);
        }
        return Stream.of(hosts.split(","))
                .map(host -> host.matches(".*:\\d+") ? host : host + ":" + port)
                .collect(Collectors.joining(","));
    }

    /**
     * Rejects an endpoint whose password contains a slash. Parts of such a password would be parsed as a port and a database name, which
     * are printed.
     */
    private static void rejectCutOff(String hosts, String database) {
        boolean areHosts = Stream.of(hosts.split(","))
                .allMatch(one -> HOST_AND_PORT.matcher(one).matches());
        if (!areHosts || database.contains("@")) {
            throw new OperatorError(
                    "--datastore-endpoint: write / as %2F and ? as %3F in a user name or password; the form is "
                            + FORM);
        }
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String pair : query.split("&")) {
            String[] parts = pair.split("=", 2);
            if (!parts[0].isEmpty()) {
                parameters.put(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
            }
        }
        return parameters;
    }

    private static String decoded(String text) {
        try {
            // a plus sign in a password is literal
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--datastore-endpoint: write % in a user name or password as %25");
        }
    }

    /** Hides the secrets. */
    @Override
    public String toString() {
        return "postgres://" + hosts + "/" + database;
    }
}
