package io.kvorum.server.health;

import io.kvorum.kubelet.registry.RegistriesFile;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** Reports a {@code registries.yaml} that differs from the one with which the node started. Immutable. */
record RegistriesChange(Path file, long loadedChecksum) {
    static RegistriesChange since(Path file) {
        return new RegistriesChange(file, checksum(file));
    }

    List<NodeProblem> check() {
        return checksum(file) == loadedChecksum
                ? List.of()
                : List.of(new NodeProblem(
                        ProblemKind.RESTART_PENDING, "%s has changed, and applies after a restart".formatted(file)));
    }

    /** A pipe or an unreadable file counts as empty. */
    private static long checksum(Path file) {
        var checksum = new CRC32C();
        if (Files.isRegularFile(file)) {
            try (var content = Files.newInputStream(file)) {
                checksum.update(content.readNBytes(RegistriesFile.LIMIT_BYTES));
            } catch (IOException _) {
                // The start and `k3s check-config` report the error.
            }
        }
        return checksum.getValue();
    }
}
