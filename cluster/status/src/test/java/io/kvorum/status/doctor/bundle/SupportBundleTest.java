package io.kvorum.status.doctor.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.status.doctor.facts.Fact;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SupportBundleTest {
    private static final String HASH = "ab".repeat(32);

    @TempDir
    Path directory;

    @Test
    void knownSecretsAreRemovedWhereverTheyAppear() {
        var redactor =
                new Redactor(List.of("K10" + HASH + "::server:PLANTED1\n", "postgres://k:PLANTED%402@db/k", "pin"));
        assertThat(redactor.redact("a PLANTED1 b PLANTED@2 c PLANTED%402 pin ping"))
                .isEqualTo("a [redacted] b [redacted] c [redacted] [redacted] ping");
    }

    @Test
    void unknownSecretsAreRemovedByPattern() {
        List<String> lines = List.of(
                "joined with K10" + HASH + "::node:PLANTED",
                "postgres://user:PLANTED@db:5432/k",
                "postgres://user:a/b@PLANTED@db/k",
                "mysql://user:PLANTED@tcp(db:3306)/k",
                "dsn user:PLANTED@tcp(db)/k",
                "postgres://db/k?user=a&password=PLANTED",
                "--token PLANTED",
                "--etcd-s3-secret-key=PLANTED",
                "[\"--etcd-s3-access-key\",\"PLANTED\"]",
                "AWS_SECRET_ACCESS_KEY=PLANTED",
                "K3S_TOKEN=\"a PLANTED\"",
                "password: 'a PLANTED'",
                "{\\\"K3S_TOKEN\\\":\\\"PLANTED\\\"}",
                "Authorization: Bearer PLANTED12",
                "X-Amz-Signature=PLANTED",
                "AKIAPLANTED123456789",
                "eyJhbGc.PLANTED.c2ln",
                "abcdef.planted123456789",
                "-----BEGIN EC PRIVATE KEY-----\nPLANTED\n-----END EC PRIVATE KEY-----");
        assertThat(lines)
                .allSatisfy(
                        line -> assertThat(new Redactor(List.of()).redact(line)).doesNotContainIgnoringCase("PLANTED"));
    }

    @Test
    void ordinaryLogLinesAreKept() {
        String line = "INFO the server is ready url=https://10.0.0.1:6443 image=docker.io/pause@sha256:" + HASH
                + " --token-file /etc/t";
        assertThat(new Redactor(List.of("")).redact(line)).isEqualTo(line);
    }

    @Test
    void nodesKeepOnlyAllowedFieldsAndValues() throws IOException {
        ObjectNode list = JsonMapper.shared().createObjectNode();
        ObjectNode metadata =
                list.putArray("items").addObject().putObject("metadata").put("name", "edge-1");
        metadata.putObject("labels").put("a", "PLANTED");
        metadata.putObject("annotations")
                .put("example.com/note", "PLANTED")
                .put("k3s.io/node-args", """
                        ["server","--vpn","PLANTED","--token","--planted","--kubelet-arg","x=PLANTED","--node-ip","10.0.0.7",
                        "--server","https://u:PLANTED@lb","--debug","--agent-token=PLANTED"]""")
                .put("k3s.io/node-env", "{\"K3S_NEW\":\"PLANTED\",\"K3S_NODE_NAME\":\"edge-one\"}");
        var bundle = new SupportBundle(new Redactor(List.of()));
        bundle.addNodes(Fact.of(list));
        Path file = directory.resolve("b.tar.gz");
        bundle.write(file, Instant.EPOCH);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        try (var in = new GZIPInputStream(Files.newInputStream(file))) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("k3s-doctor/nodes.json", "edge-1", "10.0.0.7", "edge-one", "x=[redacted]")
                    .doesNotContainIgnoringCase("PLANTED");
        }
    }

    @Test
    void existingFileIsNotOverwritten() throws IOException {
        Path file = Files.writeString(directory.resolve("b.tar.gz"), "mine");
        assertThatThrownBy(() -> new SupportBundle(new Redactor(List.of())).write(file, Instant.EPOCH))
                .hasMessageContaining("already exists");
        assertThat(file).hasContent("mine");
    }

    @Test
    void longLogIsCutAtTheStartOfALine() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), "token=" + "x".repeat(1 << 20) + "\nlast\n");
        assertThat(LogTail.ofFile(log)).isEqualTo("last\n");
    }

    @Test
    void aSentenceAboutAFlagStaysReadable() {
        assertThat(new Redactor(List.of()).redact("--token is required, as in --token island"))
                .isEqualTo("--token is required, as in --token [redacted]");
    }
}
