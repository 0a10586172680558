package io.kvorum.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Debian's PostgreSQL as a one-pod StatefulSet on the default StorageClass, and a client that tracks each acknowledged row. Not
 * thread-safe.
 */
final class Database implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration IMAGE_LIMIT = Duration.ofMinutes(10);
    /** Inserts rows, one per transaction, until the connection or the pod fails. */
    private static final String INSERT =
            "while sleep 0.05; do echo 'insert into rows default values returning id;'; done | psql -qAt";

    private final ServerCluster cluster;
    private final List<Path> acknowledged = new ArrayList<>();
    private @Nullable Process writer;

    Database(ServerCluster cluster) {
        this.cluster = cluster;
    }

    /** Copies the image into a host's auto-import directory. */
    static void copyImage(Lab lab, String host) {
        String archive = new Shell()
                .run(
                        IMAGE_LIMIT,
                        List.of(Lab.repository()
                                .resolve("tests/lab/postgres-image")
                                .toString()))
                .expectSuccess()
                .strip();
        try {
            Path images = lab.path(host, "/var/lib/rancher/k3s/agent/images");
            Files.createDirectories(images);
            Files.copy(Path.of(archive), images.resolve("postgres.tar"), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void create(String by, String node) throws IOException {
        Path manifest = Files.createTempFile("database", ".yaml");
        Files.writeString(manifest, """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              serviceName: db
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %s}
                  containers:
                    - name: postgres
                      image: postgres
                      imagePullPolicy: IfNotPresent
                      volumeMounts: [{name: data, mountPath: /data}]
                      readinessProbe: {exec: {command: [psql, -c, "select 1"]}, periodSeconds: 1, timeoutSeconds: 10}
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """.formatted(node));
        cluster.kubectl(by, "apply", "-f", manifest.toString());
        Files.delete(manifest);
        awaitReady(by);
        ask(by, "create table rows (id bigserial primary key)").expectSuccess();
    }

    private void awaitReady(String by) {
        Await.until(
                "answers of the database",
                START_LIMIT,
                () -> ask(by, "select 1").out().equals("1\n"),
                () -> cluster.tryKubectl(by, "describe", "pod,pvc").out()
                        + cluster.tryKubectl(by, "logs", "db-0").out());
    }

    private Shell.Outcome ask(String by, String sql) {
        return cluster.tryKubectl(by, "exec", "db-0", "--", "psql", "-qAt", "-c", sql);
    }

    /** Inserts rows by that server until the next {@link #judge}; returns when it has some. */
    void write(String by) throws IOException {
        Path rows = Files.createTempFile("rows", ".txt");
        acknowledged.add(rows);
        writer = new ProcessBuilder(cluster.kubectlCommand(by, "exec", "db-0", "--", "sh", "-c", INSERT))
                .redirectOutput(rows.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Await.until("rows", START_LIMIT, () -> idsIn(rows).size() > 20);
    }

    /** Waits for the database to respond, and checks that it has every acknowledged row. */
    void judge(String by) {
        stopWriting();
        awaitReady(by);
        Set<String> found =
                ask(by, "select id from rows").expectSuccess().lines().collect(Collectors.toSet());
        for (Path rows : acknowledged) {
            assertThat(found).containsAll(idsIn(rows));
        }
    }

    /** The last line may have been cut off. */
    private static List<String> idsIn(Path rows) {
        try {
            String text = Files.readString(rows);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void stopWriting() {
        if (writer != null) {
            writer.destroyForcibly();
        }
    }

    @Override
    public void close() throws IOException {
        stopWriting();
        for (Path rows : acknowledged) {
            Files.deleteIfExists(rows);
        }
    }
}
