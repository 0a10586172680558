package io.kvorum.apiserver.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.audit.AuditLog.Mode;
import io.kvorum.apiserver.audit.Rule.Recording;
import io.kvorum.model.Bytes;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Timeout(60)
class AuditLogTest {
    private static final Recording METADATA = new Recording(Level.METADATA, Set.of(), false);

    @TempDir
    private Path directory;

    private static Event event(String id) {
        return new Event(Tree.object().put("auditID", id), null, null, METADATA);
    }

    /** An output stream that blocks until released. */
    private static final class Hanging extends OutputStream {
        private final CountDownLatch freed = new CountDownLatch(1);
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();

        @Override
        public void write(int next) {
            throw new AssertionError("lines are written as a whole");
        }

        @Override
        public void write(byte[] line, int offset, int length) throws IOException {
            try {
                if (!freed.await(50, TimeUnit.SECONDS)) {
                    throw new IOException("never freed");
                }
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            written.write(line, offset, length);
        }
    }

    @Test
    void stalledDiskDelaysRequestsOnceAndLosesNoBufferedEvents() {
        Hanging disk = new Hanging();
        AuditLog log = new AuditLog(disk, Mode.BLOCKING, Format.JSON, new PrometheusRegistry());
        long start = System.nanoTime();
        for (int i = 0; i < 100; i++) {
            log.write(event("e" + i), Stage.RESPONSE_COMPLETE);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isBetween(Duration.ofMillis(900), Duration.ofSeconds(10));
        disk.freed.countDown();
        log.close();
        assertThat(disk.written.toString(StandardCharsets.UTF_8).lines()).hasSize(100);
    }

    @Test
    void eventQueueIsBounded() {
        Hanging disk = new Hanging();
        AuditLog log = new AuditLog(disk, Mode.BATCH, Format.JSON, new PrometheusRegistry());
        for (int i = 0; i < 50_000; i++) {
            log.write(event("e" + i), Stage.RESPONSE_COMPLETE);
        }
        disk.freed.countDown();
        log.close();
        assertThat(disk.written.toString(StandardCharsets.UTF_8).lines().count())
                .isBetween(1_000L, 20_000L);
    }

    @Test
    void strictModeRejectsRequestsThatCannotBeLogged() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        try (AuditLog log = new AuditLog(full, Mode.BLOCKING_STRICT, Format.JSON, new PrometheusRegistry())) {
            assertThatThrownBy(() -> log.write(event("e"), Stage.REQUEST_RECEIVED))
                    .isInstanceOf(ApiException.class);
            log.write(event("e"), Stage.RESPONSE_COMPLETE);
        }
    }

    @Test
    void legacyFormatMatchesUpstream() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Event event = new Event((ObjectNode) JsonMapper.shared().readTree("""
                        {"auditID": "c28a95ad", "stage": "ResponseComplete", "requestURI": "/api/v1/namespaces/default/pods",
                         "verb": "list", "user": {"username": "kubecfg", "groups": ["system:masters", "system:authenticated"]},
                         "sourceIPs": ["172.16.116.128"], "userAgent": "kubectl \\"x\\"", "objectRef": {"namespace": "default"},
                         "responseStatus": {"code": 200}, "requestReceivedTimestamp": "2026-09-05T06:08:19.885328Z"}
                        """), null, null, METADATA);
        try (AuditLog log = new AuditLog(out, Mode.BLOCKING, Format.LEGACY, new PrometheusRegistry())) {
            log.write(event, Stage.RESPONSE_COMPLETE);
        }
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("""
                2026-09-05T06:08:19.885328Z AUDIT: id="c28a95ad" stage="ResponseComplete" ip="172.16.116.128" method="list" \
                user="kubecfg" groups="\\"system:masters\\",\\"system:authenticated\\"" as="<self>" asgroups="<lookup>" \
                user-agent="kubectl \\"x\\"" namespace="default" uri="/api/v1/namespaces/default/pods" response="200"
                """);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    private void awaitFiles(String... names) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!files().equals(List.of(names))) {
            assertThat(System.nanoTime()).as("%s", files()).isLessThan(deadline);
        }
    }

    @Test
    void fullFileIsRotatedAndOldFilesAreDeleted() throws IOException {
        Files.writeString(directory.resolve("audit-2026-01-01T00-00-00.000.log"), "too old\n");
        Files.writeString(directory.resolve("audit-notes.log"), "somebody else's\n");
        AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-05-01T10:00:00Z"));
        byte[] line = "12345678\n".getBytes(StandardCharsets.UTF_8);
        try (RotatedFile file = new RotatedFile(
                directory.resolve("audit.log"), new RotatedFile.Bounds(20, 2, Duration.ofDays(30), false), now::get)) {
            awaitFiles("audit-notes.log", "audit.log");
            for (int i = 0; i < 8; i++) {
                file.write(line, 0, line.length);
                now.updateAndGet(time -> time.plusSeconds(1));
            }
        }
        awaitFiles(
                "audit-2026-05-01T10-00-04.000.log",
                "audit-2026-05-01T10-00-06.000.log",
                "audit-notes.log",
                "audit.log");
        assertThat(directory.resolve("audit.log"))
                .hasBinaryContent("12345678\n12345678\n".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void deletedFileIsRecreated() throws IOException {
        byte[] line = "12345678\n".getBytes(StandardCharsets.UTF_8);
        Path log = directory.resolve("logs/audit.log");
        try (RotatedFile file =
                new RotatedFile(log, new RotatedFile.Bounds(20, 0, Duration.ZERO, false), InstantSource.system())) {
            file.write(line, 0, line.length);
            file.write(line, 0, line.length);
            Files.delete(log);
            Files.delete(log.getParent());
            file.write(line, 0, line.length);
        }
        assertThat(log).hasBinaryContent(line);
    }

    @Test
    void oldFilesAreDeletedEvenAfterAnInterruptedCompression() throws IOException {
        Files.writeString(directory.resolve("audit-2026-01-03T00-00-00.000.log"), "latest\n");
        Files.writeString(directory.resolve("audit-2026-01-03T00-00-00.000.log.gz"), "complete");
        Files.writeString(directory.resolve("audit-2026-01-02T00-00-00.000.log"), "too many\n");
        new RotatedFile(
                        directory.resolve("audit.log"),
                        new RotatedFile.Bounds(20, 2, Duration.ZERO, true),
                        InstantSource.system())
                .close();
        awaitFiles("audit-2026-01-03T00-00-00.000.log.gz", "audit.log");
    }

    private static Event eventOf(String user, String uri) {
        Event event = event("e");
        event.tree().put("requestURI", uri).putObject("user").put("username", user);
        return event;
    }

    @Test
    void floodOfOneNamespaceNeitherDropsNorDelaysTheEventsOfOthers() {
        Hanging disk = new Hanging();
        try (AuditLog log = new AuditLog(disk, Mode.BATCH, Format.JSON, new PrometheusRegistry())) {
            for (int i = 0; i < 20_000; i++) {
                log.write(eventOf("system:serviceaccount:shop:a" + i, "/"), Stage.RESPONSE_COMPLETE);
            }
            for (int i = 0; i < 100; i++) {
                log.write(eventOf("jane", "/"), Stage.RESPONSE_COMPLETE);
            }
            disk.freed.countDown();
        }

        assertThat(disk.written
                        .toString(StandardCharsets.UTF_8)
                        .lines()
                        .limit(210)
                        .filter(line -> line.contains("jane")))
                .hasSize(100);
    }

    @Test
    void largeEventsAreTruncatedBeforeAnyIsDropped() {
        Hanging disk = new Hanging();
        var body = new Event.Body(Bytes.utf8(" ".repeat(2 << 20) + "{}"), "application/json", false);
        var withBodies = new Recording(Level.REQUEST, Set.of(), false);
        try (AuditLog log = new AuditLog(disk, Mode.BATCH, Format.JSON, new PrometheusRegistry())) {
            for (int i = 0; i < 500; i++) {
                log.write(
                        new Event(eventOf("jane", "/".repeat(60_000)).tree(), body, null, withBodies),
                        Stage.RESPONSE_COMPLETE);
            }
            disk.freed.countDown();
        }

        List<String> lines =
                disk.written.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines.size()).isEqualTo(500);
        assertThat(lines.getLast()).contains("jane", "audit.k8s.io/truncated").hasSizeLessThan(2000);
    }
}
