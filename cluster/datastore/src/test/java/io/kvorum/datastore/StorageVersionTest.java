package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageVersionTest {
    @TempDir
    private Path directory;

    private StorageVersion with(String content) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("db")).resolve("version"), content);
        return new StorageVersion(directory);
    }

    @Test
    void dataOfEarlierReleasesIsAcceptedAndRecognised() throws IOException {
        var withoutFile = new StorageVersion(directory);
        withoutFile.rejectNewer();
        assertThat(withoutFile.isOfThisRelease()).isFalse();

        StorageVersion version = with("3 v1.35.0+kvorum1\n");
        version.rejectNewer();
        assertThat(version.isOfThisRelease()).isFalse();

        version.write();
        assertThat(version.isOfThisRelease()).isTrue();
    }

    @Test
    void newerFormatIsRejectedAndTheErrorNamesTheReleaseThatWroteIt() throws IOException {
        assertThatThrownBy(with("4 v1.40.0+kvorum9\nmore\n")::rejectNewer)
                .isInstanceOf(OperatorError.class)
                .hasMessageContainingAll("v1.40.0+kvorum9", "storage version 4", "--cluster-reset-restore-path");
    }

    @Test
    void damagedFileIsRejected() throws IOException {
        assertThatThrownBy(with("\0\0")::rejectNewer).hasMessageContaining("db/version is corrupt");
    }
}
