package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.endpoint.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates the libpq parameters of an endpoint into properties of the JDBC driver. No parameter is dropped. Stateless. */
final class PostgresProperties {
    static final String SEARCH_PATH = "currentSchema";

    private PostgresProperties() {}

    static Properties of(PostgresAddress address, TlsFiles tls) {
        Properties properties = new Properties();
        properties.setProperty("user", address.user());
        properties.setProperty("password", address.password());
        properties.setProperty("connectTimeout", "5");
        properties.setProperty("loginTimeout", "10");
        properties.setProperty("socketTimeout", "60");
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("ApplicationName", "kvorum");
        // the rows of a batch go into one statement
        properties.setProperty("reWriteBatchedInserts", "true");
        properties.setProperty("sslfactory", PostgresTls.class.getName());
        if (!tls.isNone()) {
            properties.setProperty("sslmode", "verify-full");
        }
        file(properties, PostgresTls.AUTHORITY, tls.authority());
        file(properties, PostgresTls.CERTIFICATE, tls.certificate());
        file(properties, PostgresTls.KEY, tls.key());
        // A standby would serve stale reads and reject writes.
        properties.setProperty("targetServerType", "primary");
        new TreeMap<>(address.parameters()).forEach((name, value) -> set(properties, name, value));
        return properties;
    }

    private static void file(Properties properties, String name, @Nullable Path file) {
        if (file != null) {
            properties.setProperty(name, file.toString());
        }
    }

    private static void set(Properties properties, String name, String value) {
        switch (name) {
            case "host", "port", "user", "password", "dbname" -> {} // in PostgresAddress
            case "sslmode", PostgresTls.AUTHORITY, PostgresTls.CERTIFICATE, PostgresTls.KEY ->
                properties.setProperty(name, value);
            case "connect_timeout" -> properties.setProperty("connectTimeout", value);
            case "application_name" -> properties.setProperty("ApplicationName", value);
            case "channel_binding" -> properties.setProperty("channelBinding", value);
            case "gssencmode" -> properties.setProperty("gssEncMode", value);
            case "search_path" -> properties.setProperty(SEARCH_PATH, value);
            case "target_session_attrs" -> requirePrimary(value);
            case "options" -> addOptions(properties, value);
            // As a session setting, the secret value would appear in PostgreSQL's log and in error messages.
            case "sslpassword", "oauth_client_secret", "scram_client_key", "scram_server_key" ->
                throw new OperatorError(
                        "--datastore-endpoint: the parameter %s is not supported; remove it".formatted(name));
            default -> addOptions(properties, "-c " + (name + "=" + value).replaceAll("[\\s\\\\]", "\\\\$0"));
        }
    }

    private static void requirePrimary(String target) {
        if (!List.of("any", "read-write", "primary").contains(target)) {
            throw new OperatorError(
                    "--datastore-endpoint: target_session_attrs=%s does not select the primary; use read-write"
                            .formatted(target));
        }
    }

    private static void addOptions(Properties properties, String options) {
        properties.merge("options", options, (before, added) -> before + " " + added);
    }
}
