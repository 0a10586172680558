package io.kvorum.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a playbook with the modules of {@code kubernetes.core}, which use the official Python client over WebSocket. */
final class AnsibleTest extends ProgramFixture {
    @Test
    void aPlaybookRunsCommandsAndCopies8MiB(@TempDir Path directory) throws Exception {
        Path packages = provide("ansible");
        server = OneServer.start(lab);
        startBusybox("target");
        byte[] content = new byte[8 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("payload"), content);

        new Shell()
                .with("PYTHONPATH", packages.toString())
                .with("ANSIBLE_HOME", directory.toString())
                .with("ANSIBLE_REMOTE_TEMP", directory.toString())
                .with("LC_ALL", "C.UTF-8")
                .with("K8S_AUTH_KUBECONFIG", server.kubeconfig().toString())
                .run(
                        LIMIT,
                        List.of(
                                "python3",
                                "-m",
                                "ansible",
                                "playbook",
                                "-e",
                                "payload=" + file,
                                FILES.resolve("playbook.yaml").toString()))
                .expectSuccess();

        String checksum =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        assertThat(exec("target", "sha256sum", "/tmp/payload").expectSuccess()).startsWith(checksum);
    }
}
