package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeChecksTest {
    @Test
    void clockBeforeTheAuthoritysValidityIsReported(@TempDir Path directory) throws IOException {
        Instant now = Instant.parse("2027-03-01T12:00:00Z");
        assertThat(NodeChecks.futureAuthority(directory, now)).isEmpty();
        Files.writeString(
                Files.createDirectory(directory.resolve("tls")).resolve("server-ca.crt"),
                Pem.encode(CertificateAuthority.create("ca", InstantSource.fixed(now))
                        .chain()));

        assertThat(NodeChecks.futureAuthority(directory, now.minus(Duration.ofHours(26))))
                .isEmpty();
        assertThat(NodeChecks.futureAuthority(directory, now.minus(Duration.ofDays(2))))
                .extracting(NodeProblem::kind)
                .containsExactly(ProblemKind.CLOCK_SKEW);
    }

    @Test
    void registriesFileThatDiffersFromTheLoadedOneNeedsARestart(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("registries.yaml");
        var change = RegistriesChange.since(file);
        assertThat(change.check()).isEmpty();

        Files.writeString(file, "mirrors: {docker.io: {}}");

        assertThat(change.check()).extracting(NodeProblem::kind).containsExactly(ProblemKind.RESTART_PENDING);
        assertThat(RegistriesChange.since(file).check()).isEmpty();
    }
}
