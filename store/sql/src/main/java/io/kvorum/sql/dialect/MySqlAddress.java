package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.endpoint.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed {@code mysql://user:password@tcp(host:port)/database?parameter=value}, with K3s's defaults for omitted parts. The password is
 * taken literally, without percent-decoding.
 *
 * @param socket the path of a Unix socket; empty if host and port are used
 * @param encryption the value of {@code tls=}; empty if absent
 * @param session the statements that set the other parameters
 */
record MySqlAddress(
        String host,
        int port,
        String socket,
        Account account,
        String database,
        String encryption,
        List<String> session,
        MySqlParameters.Timeouts timeouts) {
    private static final String FORM = "mysql://USER:PASSWORD@tcp(HOST:3306)/DATABASE";
    private static final String DEFAULT_SOCKET = "/var/run/mysqld/mysqld.sock";
    private static final String DEFAULT_DATABASE = "kubernetes";
    private static final int DEFAULT_PORT = 3306;

    /** The credentials. {@code toString} hides the password. */
    record Account(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    static MySqlAddress of(Endpoint endpoint, boolean hasTlsFiles) {
        String text = endpoint.withoutScheme();
        if (text.isEmpty()) {
            text = hasTlsFiles ? "root@tcp(127.0.0.1)/" : "root@unix(" + DEFAULT_SOCKET + ")/";
        }
        // searches after the last '@', because a password or socket name may contain these delimiters too
        int query = text.indexOf('?', Math.max(text.lastIndexOf('@'), 0));
        String address = query < 0 ? text : text.substring(0, query);
        int bracket = address.lastIndexOf(')');
        int slash = address.indexOf('/', Math.max(bracket, address.lastIndexOf('@')));
        String database = slash < 0 ? "" : address.substring(slash + 1);
        String before = slash < 0 ? address : address.substring(0, slash);
        int at = before.lastIndexOf('@');
        String[] account =
                at < 0 ? new String[] {"root"} : before.substring(0, at).split(":", 2);
        String server = before.substring(at + 1);
        Map<String, String> parameters = query < 0 ? Map.of() : parameters(text.substring(query + 1));
        boolean isSocket = server.startsWith("unix(") && server.endsWith(")");
        String hostAndPort = isSocket ? "" : hostAndPort(server);
        int colon = hostAndPort.endsWith("]") ? -1 : hostAndPort.lastIndexOf(':');
        String host = colon < 0 ? hostAndPort : hostAndPort.substring(0, colon);
        return new MySqlAddress(
                host.isEmpty() ? "127.0.0.1" : host,
                colon < 0 ? DEFAULT_PORT : port(hostAndPort.substring(colon + 1)),
                isSocket ? server.substring("unix(".length(), server.length() - 1) : "",
                new Account(account[0], account.length > 1 ? account[1] : ""),
                database.isEmpty() ? DEFAULT_DATABASE : database,
                parameters.getOrDefault("tls", ""),
                MySqlParameters.sessionStatements(parameters),
                MySqlParameters.timeouts(parameters));
    }

    private static String hostAndPort(String server) {
        if (server.startsWith("tcp(") && server.endsWith(")")) {
            return server.substring("tcp(".length(), server.length() - 1);
        }
        if (server.indexOf('(') >= 0) {
            throw new OperatorError(
                    "--datastore-endpoint: a MySQL address must be tcp(HOST:PORT) or unix(FILE); use " + FORM);
        }
        return server.equals("tcp") ? "" : server;
    }

    private static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port < 1 << 16) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new OperatorError("--datastore-endpoint: the port must be a number up to 65535; use " + FORM);
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String pair : query.split("&")) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return parameters;
    }

    @Override
    public String toString() {
        return "mysql://" + (socket.isEmpty() ? host + ":" + port : socket) + "/" + database;
    }
}
