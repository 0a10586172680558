package io.kvorum.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresPropertiesTest {
    private static final TlsFiles NO_FILES = new TlsFiles(null, null, null);
    private static final Map<String, String> ENVIRONMENT =
            Map.of("PGPASSWORD", "secret", "PGSSLMODE", "require", "PGSSLROOTCERT", "/env.crt");

    private static Properties of(String endpoint, TlsFiles tls, Map<String, String> environment) {
        return PostgresProperties.of(PostgresAddress.of(new Endpoint(endpoint)), tls, environment);
    }

    @Test
    void environmentSuppliesDefaults() {
        assertThat(of("postgres://u@h/db", NO_FILES, ENVIRONMENT))
                .containsEntry("password", "secret")
                .containsEntry("sslmode", "require")
                .containsEntry("sslrootcert", "/env.crt");
    }

    @Test
    void endpointAndFlagsOverrideTheEnvironment() {
        assertThat(of("postgres://u:p@h/db", new TlsFiles(Path.of("/flag.crt"), null, null), ENVIRONMENT))
                .containsEntry("password", "p")
                .containsEntry("sslmode", "verify-full")
                .containsEntry("sslrootcert", "/flag.crt");
    }

    @Test
    void systemRootCertificatesImplyVerification() {
        assertThat(of("postgres://u@h/db?sslrootcert=system", NO_FILES, Map.of()))
                .containsEntry("sslmode", "verify-full")
                .doesNotContainKey("sslrootcert");
    }

    @Test
    void passwordFileSuppliesTheFirstMatchingPassword(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("pgpass"), "# note\nh:6432:*:u:pooled\n*:5432:db:u:a\\:b\n*:*:*:*:last\n");

        assertThat(of("postgres://u@h/db?passfile=" + file, NO_FILES, Map.of())).containsEntry("password", "a:b");
        assertThat(of("postgres://u@h:6432/db", NO_FILES, Map.of("PGPASSFILE", file.toString())))
                .containsEntry("password", "pooled");
    }
}
