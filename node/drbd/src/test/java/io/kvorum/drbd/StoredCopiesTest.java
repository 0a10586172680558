package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Reads the records of a volume that an earlier release wrote. The README in {@code stored-data} of tests/e2e describes the sample. */
class StoredCopiesTest {
    private static final Copy OWNER = new Copy("fa7881e44df32932", "h2", Copy.State.CURRENT, false);
    private static final Copy PEER = new Copy("22a9bf9194d5aa89", "h3", Copy.State.CURRENT, false);

    @TempDir
    private Path directory;

    @Test
    void eachNodeFindsItsCopyWithTheRecordOfThePersistentVolume() throws IOException {
        unpack();

        ReplicatedVolume volume = ReplicatedVolume.of(JsonMapper.shared().readTree(directory.resolve("volume.json")))
                .orElseThrow();

        assertThat(volume.record()).isEqualTo(new VolumeRecord(14, List.of(OWNER, PEER), List.of(), true, List.of()));
        assertThat(volume.spec().storage()).isEqualTo(new VolumeSpec.Storage(17000, "", 20 << 20));
        assertThat(volume.spec().sizeBytes()).isEqualTo(32 << 20);
        assertThat(volume.report(OWNER.id()).activity()).isEqualTo(CopyReport.Activity.MOUNTED);
        for (Copy copy : List.of(OWNER, PEER)) {
            Path root = directory.resolve(copy.node());
            var found = new CopyDirectory(root, volume.name(), copy.id());
            assertThat(CopyDirectory.in(root)).containsExactly(found);
            assertThat(found.load()).contains(volume);
            assertThat(List.of(BackingStorage.DATA, BackingStorage.METADATA))
                    .allMatch(new BackingFiles(found.path())::exists);
        }
    }

    private void unpack() throws IOException {
        try (var zip = new ZipInputStream(StoredCopiesTest.class.getResourceAsStream("volume-1.0.0.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
