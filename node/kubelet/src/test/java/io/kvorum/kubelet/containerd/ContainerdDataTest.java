package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.ImageRecords;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerdDataTest {
    /** The digest of {@code {}}. */
    private static final String DIGEST = "sha256:44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a";

    @TempDir
    private Path directory;

    private NodePaths paths;
    private ContainerdData data;
    private Path blob;
    private int resets;

    @BeforeEach
    void createImage() throws IOException {
        paths = NodePaths.under(directory);
        data = new ContainerdData(paths, "overlayfs");
        Files.createDirectories(Blobs.of(paths).directory());
        Files.createDirectories(data.database().getParent());
        blob = Files.writeString(Blobs.of(paths).file(DIGEST), "{}");
        ImageNamesFile.of(paths).write(new TreeMap<>(Map.of("till:1", new ImageRecords.Target("manifest", DIGEST))));
    }

    /** The first meta page of a new database with four pages. */
    private static byte[] database() {
        String meta = "0000000000000000 0400000000000000 edda0ced02000000 0010000000000000 0300000000000000"
                + " 0000000000000000 0200000000000000 0400000000000000 0000000000000000 eefd8946116e5107";
        return Arrays.copyOf(HexFormat.of().parseHex(meta.replace(" ", "")), 4 * 4096);
    }

    @Test
    void intactDataIsUnchanged() throws IOException {
        Files.write(data.database(), database());

        data.repair(() -> resets++);

        assertThat(resets).isZero();
        assertThat(blob).exists();
    }

    @Test
    void anEmptyTruncatedOrZeroedDatabaseIsSetAside() throws IOException {
        for (byte[] damaged : List.of(new byte[0], Arrays.copyOf(database(), 8192), new byte[16_384])) {
            Files.write(data.database(), damaged);
            data.repair(() -> resets++);
            assertThat(paths.containerdRoot().resolve("damaged/meta.db")).hasBinaryContent(damaged);
        }
        data.repair(() -> resets++);

        assertThat(resets).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "'', go.etcd.io/bbolt.(*Cursor).search, 1",
        "'', github.com/containerd/containerd/v2/core/metadata.update, 0",
        "'level=info msg=\"starting containerd\"', go.etcd.io/bbolt.(*Cursor).search, 0"
    })
    void aCrashInTheDatabaseLibraryCausesOneReset(String laterLine, String frame, int expected) throws IOException {
        Files.write(data.database(), database());
        Files.writeString(paths.containerdLog(), """
                level=info msg="starting containerd"
                panic: assertion failed: Page expected to be: 113, but self identifies as 0

                goroutine 1 [running]:
                bytes.Compare(0xc002)
                %s(0xc000)
                go.etcd.io/bbolt.(*DB).Update(0xc001)

                goroutine 2 [semacquire]:
                go.etcd.io/bbolt.(*DB).Begin(0xc001)
                %s
                """.formatted(frame, laterLine));

        data.repair(() -> resets++);
        data.repair(() -> resets++);

        assertThat(resets).isEqualTo(expected);
    }

    /** A snapshotter's database, whose root is page 3. */
    private static byte[] layers(long lastId) {
        ByteBuffer file = ByteBuffer.wrap(database()).order(ByteOrder.nativeOrder());
        if (lastId > 0) {
            putBucket(file, 3, "v1", 2, 0);
            putBucket(file, 2, "snapshots", 0, lastId);
        }
        return file.array();
    }

    private static void putBucket(ByteBuffer file, int page, String name, long rootPage, long sequence) {
        file.position(page * 4096);
        file.putLong(page).putShort((short) 2).putShort((short) 1).putInt(0);
        file.putInt(1).putInt(16).putInt(name.length()).putInt(16);
        file.put(name.getBytes(StandardCharsets.UTF_8)).putLong(rootPage).putLong(sequence);
    }

    private List<String> snapshotsAfterRepair(byte[] layers, String names) throws IOException {
        Path snapshots = paths.containerdRoot().resolve("io.containerd.snapshotter.v1.overlayfs/snapshots");
        for (String name : names.split(" ", -1)) {
            Files.createDirectories(snapshots.resolve(name).resolve("fs"));
        }
        Files.write(data.database(), database());
        Files.write(snapshots.resolveSibling("metadata.db"), layers);
        data.repair(() -> resets++);
        return Directories.names(snapshots).stream().sorted().toList();
    }

    @ParameterizedTest
    @CsvSource({"9, 9 10, 9", "0, 1 new-7, new-7", "9, 8 9, 8 9", "9, 5, 5", "1, 1 2 3, 1 2 3"})
    void onlyALastSnapshotWithTheNextIdIsRemoved(long lastId, String before, String after) throws IOException {
        assertThat(snapshotsAfterRepair(layers(lastId), before)).containsExactly(after.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "9, 1"})
    void deletedSnapshotsAreUnpackedAgain(long lastId, int expectedResets) throws IOException {
        Path snapshotter =
                Files.createDirectories(paths.containerdRoot().resolve("io.containerd.snapshotter.v1.overlayfs"));
        Files.write(data.database(), database());
        Files.write(snapshotter.resolve("metadata.db"), layers(lastId));

        data.repair(() -> resets++);
        data.repair(() -> resets++);

        assertThat(resets).isEqualTo(expectedResets);
    }

    @Test
    void damagedBucketsRemoveNoSnapshot() throws IOException {
        for (int offset = 0; offset < 64; offset++) {
            for (int page : List.of(2, 3)) {
                byte[] layers = layers(9);
                layers[page * 4096 + offset] = -1;

                assertThat(snapshotsAfterRepair(layers, "1 9")).containsExactly("1", "9");
            }
        }
    }

    @Test
    void aDamagedBlobIsSetAside() throws IOException {
        Files.write(data.database(), database());
        Files.writeString(blob, "{|");

        data.repair(() -> resets++);

        assertThat(resets).isZero();
        assertThat(blob).doesNotExist();
        assertThat(paths.containerdRoot().resolve("damaged").resolve(blob.getFileName()))
                .hasContent("{|");
    }

    @Test
    void anImportIsRepeatedIfContainerdHasCreatedOneOfItsNamesMeanwhile() throws IOException {
        data.repair(() -> resets++);
        String importer = """
                cd "$0"
                if mkdir tried; then echo 'ctr: image "sha256:1": already exists' >&2; exit 1; fi
                tar -x
                """;

        new RetainedImages(paths).restore(Set.of(), List.of("sh", "-c", importer, directory.toString()));

        assertThat(directory.resolve("index.json")).content().contains("till:1");
    }

    @Test
    void imagesOfAMissingDatabaseAreRetainedUntilContainerdHasThemAgain() throws IOException {
        data.repair(() -> resets++);
        var retained = new RetainedImages(paths);
        retained.restore(Set.of(), List.of("false"));
        retained.release(Set.of());
        assertThat(blob).doesNotExist();

        Path store = paths.containerdRoot().resolve(Blobs.PLUGIN);
        retained.restore(Set.of(), List.of("tar", "-C", store.toString(), "-xf"));
        retained.release(Set.of("till:1"));

        assertThat(store.resolve("index.json")).content().contains("till:1", DIGEST);
        assertThat(blob).hasContent("{}");
        assertThat(retained.exist()).isFalse();
    }
}
