package io.kvorum.nodestate.replaced;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedDataTest {
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final Origin ORIGIN = new Origin(Origin.Kind.DELETED_VOLUME, "shop/data", Map.of("key", "value"));

    @TempDir
    Path host;

    private Path root;
    private ReplacedData store;

    @BeforeEach
    void createStore() {
        root = host.resolve("disk");
        store = new ReplacedData(host.resolve("data"), InstantSource.system());
    }

    private KeptEntry keep(String content) throws IOException {
        Path volume = Files.createDirectories(root.resolve("volume"));
        Files.writeString(volume.resolve("file"), content);
        return store.keep(volume, root, ORIGIN, "12345678").orElseThrow();
    }

    @Test
    void anEntryIsListedAndCanBeTakenBack() throws IOException {
        KeptEntry entry = keep("old");
        assertThat(store.list()).containsExactly(entry);

        store.takeBack(entry, root.resolve("again"));
        new HourCounter(store).sweep(store.directories(_ -> true), 0);

        assertThat(root.resolve("again/file")).hasContent("old");
        assertThat(root.resolve(".replaced")).doesNotExist();
        assertThat(NodeFile.REPLACED_INDEX.in(store.dataDirectory())).isEmptyDirectory();
    }

    @Test
    void aLogicalVolumeIsListedWithItsSizeAndDoesNotGiveWayToFiles() throws IOException {
        Path copies = NodeFile.REPLICATED_VOLUMES.in(store.dataDirectory());
        Path copy = Files.createDirectories(copies.resolve("copy"));
        Files.createSymbolicLink(copy.resolve("data"), Path.of("/dev/absent/kvorum_1_data"));
        Files.write(copy.resolve("record"), new byte[1 << 20]);
        Origin origin = Origin.of(Origin.Kind.REPLICATED_COPY, "shop/data").with(Origin.DEVICE_BYTES, "1073741824");
        store.keep(copy, copies, origin, "1");

        store.makeRoom(copies, 0, copies.toFile().getUsableSpace() + (512 << 10));

        assertThat(store.list().stream().map(KeptItem::of).map(KeptItem::bytes)).containsExactly(1L << 30);
    }

    @Test
    void anEntryWithTheSameIdIsNotOverwritten() throws IOException {
        KeptEntry first = keep("first");
        KeptEntry second = keep("second");

        assertThat(first.path().resolve("file")).hasContent("first");
        assertThat(second.path().resolve("file")).hasContent("second");
    }

    @Test
    void theTimeEndsAfterSevenDaysOfOperationAcrossRestarts() throws IOException {
        keep("old");
        var counter = new HourCounter(store);
        for (int hour = 0; hour < ReplacedData.HOURS; hour++) {
            assertThat(counter.count(store.list(), hour * HOUR)).isEmpty();
        }

        var restarted = new HourCounter(store);
        assertThat(restarted.count(store.list(), 1000 * HOUR)).isEmpty();
        assertThat(restarted.count(store.list(), 1001 * HOUR)).hasSize(1);
    }

    @Test
    void nodesThatShareAFileSystemDoNotAddUpTheirHours() throws IOException {
        keep("old");
        List<HourCounter> nodes = List.of(new HourCounter(store), new HourCounter(store), new HourCounter(store));
        for (int third = 0; third <= 30; third++) {
            nodes.get(third % 3).count(store.list(), third * HOUR / 3);
        }

        assertThat(store.list().getFirst().hours()).isEqualTo(10);
    }

    @Test
    void aDamagedDescriptionStartsTheTimeAgainAndKeepsTheClaim() throws IOException {
        KeptEntry entry = keep("old");
        Files.writeString(EntryFiles.descriptionOf(entry.path()), "{\"hours\": 999");
        var counter = new HourCounter(store);

        assertThat(counter.count(store.list(), 0)).isEmpty();
        assertThat(counter.count(store.list(), HOUR)).isEmpty();
        assertThat(store.list().getFirst().origin().subject()).isEqualTo("shop/data");
        assertThat(store.list().getFirst().hours()).isEqualTo(1);
    }

    @Test
    void aReplicatedCopyWithoutADescriptionIsNotTakenForADirectory() throws IOException {
        Path copy = NodeFile.REPLICATED_VOLUMES.in(store.dataDirectory()).resolve(".replaced/shop_data_1");
        Files.createFile(Files.createDirectories(copy).resolve("data"));

        Origin origin = store.list().getFirst().origin();

        assertThat(origin.kind()).isEqualTo(Origin.Kind.REPLICATED_COPY);
        assertThat(origin.detail(Origin.OUTDATED)).isEqualTo("true");
    }

    @Test
    void aLostIndexIsRepaired() throws IOException {
        KeptEntry entry = keep("old");
        Directories.delete(store.dataDirectory());

        store.register(root);

        assertThat(store.list()).containsExactly(entry);
    }

    @Test
    void anInterruptedErasureIsNotListedAndIsCompleted() throws IOException {
        KeptEntry entry = keep("old");
        Path doomed = Files.move(entry.path(), entry.path().resolveSibling(ReplacedData.ERASING + "1"));
        assertThat(store.list()).isEmpty();

        new HourCounter(store).sweep(store.directories(_ -> true), 0);

        assertThat(doomed).doesNotExist();
    }

    @Test
    void aSubjectCannotLeaveTheDirectory() throws IOException {
        Path file = Files.createFile(Files.createDirectories(root).resolve("file"));

        KeptEntry entry = store.keep(file, root, Origin.of(Origin.Kind.OTHER, "../../x\n"), "../")
                .orElseThrow();

        assertThat(entry.path()).hasParentRaw(root.resolve(".replaced"));
        assertThat(store.list()).containsExactly(entry);
    }

    @Test
    void previousDatastoresAreListedButNeverExpire() throws IOException {
        Path server = NodeFile.SERVER.in(store.dataDirectory());
        List<String> previous = List.of(
                "db/etcd-old-1",
                "db/etcd/etcd-old-2",
                "db/state.db.migrated",
                "db/state.db.old-3",
                "db/state.db.migrated.old-4",
                "tls-5");
        for (String name : previous) {
            Files.createDirectories(server.resolve(name));
        }
        for (String name :
                List.of("db/etcd/member", "db/state.db", "db/state.db-wal", "db/state.db.migrated-wal", "tls")) {
            Files.createDirectories(server.resolve(name));
        }

        assertThat(PreviousDatastores.list(store.dataDirectory()))
                .map(item -> server.relativize(Path.of(item.path())).toString())
                .containsExactlyInAnyOrderElementsOf(previous);
        assertThat(store.list()).isEmpty();
    }
}
