package io.kvorum.status.doctor.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.files.AtomicFile;
import io.kvorum.status.doctor.facts.HostPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostProbeTest {
    @TempDir
    private Path data;

    @Test
    void staleSnapshotDoesNotCountAsTheNewest() throws IOException {
        write("server/tls/server-ca.crt", "");
        write("snapshots/without-metadata-h1-1770000000", "");
        write("snapshots/stale-h1-1770003600", "");
        write(".metadata/stale-h1-1770003600", """
                {"node":"h1","takenAt":"2026-02-02T03:40:00Z","revision":1,"hash":"","entries":1,
                 "uncompressedBytes":1,"tokenHash":"","cluster":"uid","stale":true}""");
        var datastore = new HostPlan.Datastore(data.resolve("snapshots"), true, Instant.EPOCH);

        assertThat(HostProbe.snapshots(data, datastore).newest()).isEqualTo(Instant.ofEpochSecond(1_770_000_000));
    }

    private void write(String file, String text) {
        AtomicFile.write(data.resolve(file), text, "rw-------");
    }
}
