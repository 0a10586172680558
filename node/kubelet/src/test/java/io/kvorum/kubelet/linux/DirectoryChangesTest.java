package io.kvorum.kubelet.linux;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryChangesTest {
    private final AtomicLong nanos = new AtomicLong();

    @AutoClose
    private final DirectoryChanges changes = new DirectoryChanges(nanos::get);

    @TempDir
    private Path directory;

    @Test
    void aNewFileMakesAScanDue() throws Exception {
        assertThat(changes.isScanDue()).isTrue();
        changes.watch(directory);
        assertThat(changes.isScanDue()).isFalse();

        Files.createFile(directory.resolve("pod.yaml"));

        await(changes::isScanDue);
    }

    @Test
    void anUnchangedDirectoryIsScannedEveryTwentySeconds() {
        assertThat(changes.isScanDue()).isTrue();
        changes.watch(directory);

        nanos.set(Duration.ofSeconds(19).toNanos());
        assertThat(changes.isScanDue()).isFalse();
        nanos.set(Duration.ofSeconds(20).toNanos());
        assertThat(changes.isScanDue()).isTrue();
    }

    @Test
    void aMissingDirectoryIsPolled() {
        assertThat(changes.isScanDue()).isTrue();
        changes.watch(directory.resolve("missing"));
        changes.watch(directory);

        assertThat(changes.isScanDue()).isTrue();
    }

    @Test
    void aScanIsRepeatedUntilItIsComplete() {
        var scans = new AtomicLong();

        for (int i = 0; i < 5; i++) {
            changes.scanIfDue(() -> scans.incrementAndGet() == 3);
        }

        assertThat(scans).hasValue(3);
    }

    @Test
    void aScanThatThrowsIsRepeated() {
        assertThatIllegalStateException()
                .isThrownBy(() -> changes.scanIfDue(() -> {
                    throw new IllegalStateException();
                }));

        assertThat(changes.isScanDue()).isTrue();
    }
}
