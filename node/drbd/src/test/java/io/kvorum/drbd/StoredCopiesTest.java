package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Reads the records of volumes that earlier releases wrote. The README in {@code stored-data} of tests/e2e describes the samples. */
class StoredCopiesTest {
    private static final Copy OWNER = new Copy("fa7881e44df32932", "h2", Copy.State.CURRENT, false);
    private static final Copy PEER = new Copy("22a9bf9194d5aa89", "h3", Copy.State.CURRENT, false);

    @TempDir
    private Path directory;

    @Test
    void eachNodeFindsItsCopyWithTheRecordOfThePersistentVolume() throws IOException {
        ReplicatedVolume volume = unpack("1.0.0");

        assertThat(volume.record()).isEqualTo(new VolumeRecord(14, List.of(OWNER, PEER), List.of(), true, List.of()));
        assertThat(volume.spec().storage()).isEqualTo(new VolumeSpec.Storage(17000, "", 20 << 20));
        assertThat(volume.spec().sizeBytes()).isEqualTo(32 << 20);
        assertThat(volume.report(OWNER.id()).activity()).isEqualTo(CopyReport.Activity.MOUNTED);
        assertThat(copiesOf(volume)).allMatch(copy -> copy.loadSignature().isEmpty());
    }

    @Test
    void eachNodeFindsItsCopyWithTheSignatureOfItsRecord() throws IOException {
        ReplicatedVolume volume = unpack("1.1.0");

        assertThat(volume.record().epoch()).isEqualTo(13);
        assertThat(copiesOf(volume))
                .map(copy -> copy.loadSignature().orElseThrow())
                .containsExactly(
                        new Arbiter.Signature(
                                32 << 20, "2f35b7101ea6519ace01647f127e44fd94ee5d7a1d43ac5f636bd0d469bc557c"),
                        new Arbiter.Signature(
                                32 << 20, "888d999b34cc4f3fe18dc7c26d948547d1ee08e085d9a634749c86151023c92d"));
    }

    /** Returns the directories of the volume's copies. Fails unless each has its files and the volume's record. */
    private List<CopyDirectory> copiesOf(ReplicatedVolume volume) throws IOException {
        List<CopyDirectory> copies = new ArrayList<>();
        for (Copy copy : volume.record().copies()) {
            Path root = directory.resolve(copy.node());
            var found = new CopyDirectory(root, volume.name(), copy.id());
            assertThat(CopyDirectory.in(root)).containsExactly(found);
            assertThat(found.load()).contains(volume);
            assertThat(List.of(BackingStorage.DATA, BackingStorage.METADATA))
                    .allMatch(new BackingFiles(found.path())::exists);
            copies.add(found);
        }
        return copies;
    }

    private ReplicatedVolume unpack(String release) throws IOException {
        try (var zip = new ZipInputStream(StoredCopiesTest.class.getResourceAsStream("volume-" + release + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return ReplicatedVolume.of(JsonMapper.shared().readTree(directory.resolve("volume.json")))
                .orElseThrow();
    }
}
