package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.sql.endpoint.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the endpoint parameters and environment variables of pgx, K3s's driver, into properties of the JDBC driver. Those that have
 * no effect are logged. Stateless.
 */
final class PostgresProperties {
    static final String SEARCH_PATH = "currentSchema";

    private static final Logger LOG = LoggerFactory.getLogger(PostgresProperties.class);

    /** The parameters by the environment variables that supply their defaults. */
    private static final Map<String, String> VARIABLES = Map.of(
            "PGSSLMODE",
            "sslmode",
            "PGSSLROOTCERT",
            PostgresTls.AUTHORITY,
            "PGSSLCERT",
            PostgresTls.CERTIFICATE,
            "PGSSLKEY",
            PostgresTls.KEY,
            "PGSSLNEGOTIATION",
            "sslnegotiation",
            "PGCHANNELBINDING",
            "channel_binding",
            "PGREQUIREAUTH",
            "require_auth",
            "PGAPPNAME",
            "application_name",
            "PGCONNECT_TIMEOUT",
            "connect_timeout");

    /** Only the endpoint selects the data, so that a change of the environment cannot switch a server to another database. */
    private static final List<String> IGNORED_VARIABLES =
            List.of("PGHOST", "PGPORT", "PGUSER", "PGDATABASE", "PGSERVICE", "PGOPTIONS");

    private PostgresProperties() {}

    /** The endpoint overrides the TLS flags, which override the environment. */
    static Properties of(PostgresAddress address, TlsFiles tls, Map<String, String> environment) {
        Properties properties = new Properties();
        properties.setProperty("user", address.user());
        properties.setProperty("password", password(address, environment));
        properties.setProperty("connectTimeout", "5");
        properties.setProperty("loginTimeout", "10");
        properties.setProperty("socketTimeout", "60");
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("ApplicationName", "kvorum");
        // the rows of a batch go into one statement
        properties.setProperty("reWriteBatchedInserts", "true");
        properties.setProperty("sslfactory", PostgresTls.class.getName());
        setDefaults(properties, environment);
        if (!tls.isNone()) {
            properties.setProperty("sslmode", "verify-full");
        }
        file(properties, PostgresTls.AUTHORITY, tls.authority());
        file(properties, PostgresTls.CERTIFICATE, tls.certificate());
        file(properties, PostgresTls.KEY, tls.key());
        // The store itself rejects a single host that is a standby. The driver relies on a status that a pooler keeps
        // after a promotion.
        properties.setProperty("targetServerType", address.hosts().contains(",") ? "primary" : "any");
        new TreeMap<>(address.parameters()).forEach((name, value) -> set(properties, name, value));
        if (properties.remove(PostgresTls.AUTHORITY, "system")) {
            properties.setProperty("sslmode", "verify-full");
        }
        return properties;
    }

    private static String password(PostgresAddress address, Map<String, String> environment) {
        String password =
                address.password().isEmpty() ? environment.getOrDefault("PGPASSWORD", "") : address.password();
        String file = address.parameters().getOrDefault("passfile", environment.getOrDefault("PGPASSFILE", ""));
        return password.isEmpty() && !file.isEmpty()
                ? PostgresPasswordFile.find(Path.of(file), address).orElse("")
                : password;
    }

    private static void setDefaults(Properties properties, Map<String, String> environment) {
        VARIABLES.forEach((variable, parameter) -> {
            String value = environment.getOrDefault(variable, "");
            if (!value.isEmpty()) {
                set(properties, parameter, value);
            }
        });
        IGNORED_VARIABLES.stream().filter(environment::containsKey).forEach(PostgresProperties::ignore);
    }

    private static void ignore(String name) {
        LOG.atWarn().addKeyValue("name", name).log("this PostgreSQL connection setting has no effect");
    }

    private static void file(Properties properties, String name, @Nullable Path file) {
        if (file != null) {
            properties.setProperty(name, file.toString());
        }
    }

    private static void set(Properties properties, String name, String value) {
        switch (name) {
            case "host", "port", "user", "password", "dbname", "database", "passfile" -> {} // already applied
            case "sslmode", PostgresTls.AUTHORITY, PostgresTls.CERTIFICATE, PostgresTls.KEY ->
                properties.setProperty(name, value);
            case "connect_timeout" -> properties.setProperty("connectTimeout", value);
            case "application_name" -> properties.setProperty("ApplicationName", value);
            case "channel_binding" -> properties.setProperty("channelBinding", value);
            case "gssencmode" -> properties.setProperty("gssEncMode", value);
            case "sslnegotiation" -> properties.setProperty("sslNegotiation", value);
            case "require_auth" -> properties.setProperty("requireAuth", value);
            case "krbsrvname" -> properties.setProperty("kerberosServerName", value);
            case "default_query_exec_mode" -> {
                // The other modes avoid named prepared statements, which some connection poolers do not support.
                if (!value.equals("cache_statement")) {
                    properties.setProperty("prepareThreshold", "0");
                }
            }
            case "statement_cache_capacity" -> properties.setProperty("preparedStatementCacheQueries", value);
            case "description_cache_capacity",
                    "sslsni",
                    "service",
                    "servicefile",
                    "krbspn",
                    "min_protocol_version",
                    "max_protocol_version" -> ignore(name);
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
