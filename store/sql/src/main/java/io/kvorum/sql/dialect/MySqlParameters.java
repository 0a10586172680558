package io.kvorum.sql.dialect;

import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets the parameters of a MySQL endpoint, which are written for the Go driver of K3s. Stateless. */
final class MySqlParameters {
    private static final Logger LOG = LoggerFactory.getLogger(MySqlParameters.class);

    /** The parameters that configure the Go driver itself. They change neither the database that is used nor the encryption. */
    private static final Set<String> DRIVER_OPTIONS = Set.of(
            "allowAllFiles",
            "allowCleartextPasswords",
            "allowFallbackToPlaintext",
            "allowNativePasswords",
            "allowOldPasswords",
            "charset",
            "checkConnLiveness",
            "clientFoundRows",
            "collation",
            "columnsWithAlias",
            "compress",
            "connectionAttributes",
            "interpolateParams",
            "loc",
            "maxAllowedPacket",
            "multiStatements",
            "parseTime",
            "rejectReadOnly",
            "timeTruncate");

    private static final Set<String> INTERPRETED = Set.of("", "tls", "timeout", "readTimeout", "writeTimeout");

    private static final Pattern VARIABLE = Pattern.compile("[a-z][a-z0-9_]*");
    private static final Pattern VALUE = Pattern.compile("[\\w.-]+|'[^'\\\\]*'");
    private static final Pattern ON = Pattern.compile("1|on|true", Pattern.CASE_INSENSITIVE);

    private MySqlParameters() {}

    /**
     * Returns the statements that set the session variables among the parameters.
     *
     * @throws OperatorError for a parameter that cannot be passed on
     */
    static List<String> sessionStatements(Map<String, String> parameters) {
        List<String> statements = new ArrayList<>();
        parameters.forEach((name, value) -> {
            if (DRIVER_OPTIONS.contains(name)) {
                LOG.atWarn().addKeyValue("parameter", name).log("this parameter of --datastore-endpoint has no effect");
            } else if (!INTERPRETED.contains(name)) {
                statements.add(statement(name, value));
            }
        });
        return List.copyOf(statements);
    }

    /** The timeouts that an endpoint sets, or their defaults. */
    record Timeouts(Duration connect, Duration call) {}

    static Timeouts timeouts(Map<String, String> parameters) {
        Duration call = Stream.of("readTimeout", "writeTimeout")
                .flatMap(name -> timeout(parameters, name).stream())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ofSeconds(60));
        return new Timeouts(timeout(parameters, "timeout").orElse(Duration.ofSeconds(5)), call);
    }

    /** Parses a timeout parameter. The Go driver treats zero as no limit, whereas Kvorum then uses the default timeout. */
    private static Optional<Duration> timeout(Map<String, String> parameters, String name) {
        return Optional.ofNullable(parameters.get(name))
                .map(text -> GoDuration.read(text).orElseThrow(() -> rejected(name, "is not a duration such as 30s")))
                .filter(Duration::isPositive);
    }

    private static String statement(String name, String encoded) {
        String value;
        try {
            value = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw rejected(name, "has an invalid percent encoding");
        }
        if (!VARIABLE.matcher(name).matches() || !VALUE.matcher(value).matches()) {
            throw rejected(name, "is not a session variable with a number, a word or a quoted string as its value");
        }
        if (name.equals("autocommit") && !ON.matcher(value).matches()) {
            throw rejected(name, "must be on");
        }
        return "SET SESSION %s = %s".formatted(name, value);
    }

    private static OperatorError rejected(String name, String reason) {
        return new OperatorError(
                "--datastore-endpoint: the parameter %s %s; correct or remove it".formatted(name, reason));
    }
}
