package io.kvorum.nodestate.replaced;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk has 1,000 bytes and 1,000 inodes, so its thresholds are 50, with a margin of 10. */
class KeptDataMaintenanceTest {
    @TempDir
    Path data;

    private ReplacedData store;
    private KeptDataMaintenance maintenance;
    private long freeBytes = 500;
    private long freeInodes = 500;
    private long nanos;
    private int count;

    @BeforeEach
    void createStore() {
        store = new ReplacedData(data, InstantSource.system());
        maintenance = new KeptDataMaintenance(
                store,
                _ -> true,
                _ -> Optional.of(new FileSystemUsage(freeBytes, 1000, freeInodes, 1000)),
                disk -> DiskAmount.percentOf(disk, 5));
    }

    private KeptEntry keep(String claim, long bytes, long inodes) throws IOException {
        Path root = NodeFile.LOCAL_VOLUMES.in(data);
        KeptEntry entry = store.keep(
                        Files.createDirectories(root.resolve("volume")),
                        root,
                        Origin.of(Origin.Kind.DELETED_VOLUME, claim),
                        Integer.toString(count++))
                .orElseThrow();
        EntryFiles.tryWrite(entry.withUsage(bytes, inodes));
        return entry;
    }

    private List<String> after(Duration time) throws IOException {
        nanos += time.toNanos();
        maintenance.step(nanos);
        return store.list().stream().map(entry -> entry.origin().subject()).toList();
    }

    private List<String> withFreeBytes(long bytes) throws IOException {
        freeBytes = bytes;
        return after(Duration.ofHours(1));
    }

    @Test
    void theOldestGivesWayOnlyShortlyBeforeTheThreshold() throws IOException {
        keep("a/old", 100, 1);
        keep("b/new", 100, 1);

        assertThat(withFreeBytes(61)).containsExactly("a/old", "b/new");
        assertThat(withFreeBytes(59)).containsExactly("b/new");
        assertThat(new EarlyErasures(store).subjects()).containsExactly("a/old");
    }

    @Test
    void nothingIsErasedUnlessThatHelps() throws IOException {
        keep("a/data", 3, 1);

        assertThat(withFreeBytes(52)).containsExactly("a/data");
        assertThat(withFreeBytes(30)).containsExactly("a/data");
        assertThat(withFreeBytes(48)).isEmpty();
    }

    @Test
    void aFullDiskGetsTheSpaceEvenIfItStaysUnderPressure() throws IOException {
        keep("a/data", 20, 1);

        assertThat(withFreeBytes(0)).isEmpty();
    }

    @Test
    void anOlderEntryThatIsNotNeededStays() throws IOException {
        keep("a/ledger", 1, 1);
        keep("b/cache", 300, 1);

        assertThat(withFreeBytes(40)).containsExactly("a/ledger");
    }

    @Test
    void inodesCountToo() throws IOException {
        keep("a/large", 300, 1);
        keep("b/many", 1, 300);
        freeInodes = 55;

        assertThat(after(Duration.ofHours(1))).containsExactly("a/large");
    }

    @Test
    void aFastWriterMakesItGiveWayEarlier() throws IOException {
        keep("a/data", 100, 1);
        assertThat(withFreeBytes(130)).isNotEmpty();

        freeBytes = 90;

        assertThat(after(Duration.ofSeconds(1))).isEmpty();
    }

    @Test
    void anEntryThatARestoreHoldsStaysAndIsNotCountedAsFree() throws IOException {
        store.hold(keep("a/data", 100, 1));

        assertThat(withFreeBytes(10)).containsExactly("a/data");
        assertThat(maintenance.snapshot().erasable()).isEmpty();
    }

    @Test
    void aNamespaceThatDeletesManyClaimsLosesItsOwnFirst() throws IOException {
        keep("shop/db", 20, 1);
        for (int index = 0; index <= ErasureOrder.FAIR_ENTRIES; index++) {
            keep("ci/job-" + index, 20, 1);
        }

        assertThat(withFreeBytes(45))
                .contains("shop/db")
                .doesNotContain("ci/job-0")
                .hasSize(11);
    }

    @Test
    void beyondTheLimitTheLargestNamespaceLosesItsSmallestEntries() {
        List<KeptEntry> entries = new ArrayList<>();
        for (int index = 0; index < ErasureOrder.MAX_ENTRIES + 2; index++) {
            var origin = Origin.of(Origin.Kind.DELETED_VOLUME, index == 0 ? "shop/db" : "ci/job");
            entries.add(new KeptEntry(Path.of("/" + index), origin, Instant.EPOCH, 0, index == 1 ? 9999 : index, 1));
        }

        assertThat(ErasureOrder.beyondLimit(entries)).containsExactly(entries.get(2), entries.get(3));
    }

    @Test
    void anEntryOfTheLastReleaseIsMeasuredAndExpiresAndLeavesNothing() throws IOException {
        Path kept = Files.createDirectories(data.resolve("elsewhere/.replaced/shop_data_12345678"));
        Files.write(kept.resolve("file"), new byte[8192]);
        Files.writeString(
                Files.createDirectories(LegacyIndex.in(data)).resolve("1"),
                "{\"directory\":\"%s\",\"hours\":3}".formatted(kept));

        assertThat(after(Duration.ZERO)).containsExactly("shop/data");
        assertThat(store.list().getFirst().bytes()).isGreaterThanOrEqualTo(8192);
        for (int hour = 1; hour < ReplacedData.HOURS; hour++) {
            assertThat(after(Duration.ofHours(1))).isNotEmpty();
        }
        assertThat(after(Duration.ofHours(1))).isEmpty();
        assertThat(store.mayHaveData(_ -> true)).isFalse();
        assertThat(new EarlyErasures(store).subjects()).isEmpty();
    }

    @Test
    void roomIsMadeOnlyIfItSuffices() throws IOException {
        long free = data.toFile().getUsableSpace();
        keep("a/data", 1L << 40, 1);

        store.makeRoom(data, free + (1L << 41), 0);
        assertThat(store.list()).isNotEmpty();
        store.makeRoom(data, free + (1L << 39), 0);
        assertThat(store.list()).isEmpty();
    }

    @Test
    void anErasureThatFailsDoesNotKeepOtherDataFromGivingWay() throws IOException {
        Path directory = keep("a/data", 100, 1).directory();
        // The deletion of a deep tree was interrupted. Its next attempt fails, because the name for the lower levels is
        // taken.
        Files.createDirectories(directory.resolve(ReplacedData.ERASING + "1" + "/d".repeat(101)));
        Files.createDirectories(directory.resolve(ReplacedData.ERASING + "1.deep-0/d"));

        assertThat(withFreeBytes(55)).isEmpty();
        assertThat(directory.resolve(ReplacedData.ERASING + "1")).exists();

        withFreeBytes(500);
        assertThat(directory).doesNotExist();
    }

    @Test
    void anUnresponsiveShareDoesNotKeepLocalDataFromGivingWay(@TempDir Path share) throws Exception {
        KeptEntry remote = store.keep(
                        Files.createDirectory(share.resolve("volume")),
                        share,
                        Origin.of(Origin.Kind.DELETED_VOLUME, "a/remote"),
                        "1")
                .orElseThrow();
        EntryFiles.tryWrite(remote.withUsage(1, 1));
        KeptEntry older = keep("b/older", 100, 1);
        KeptEntry newer = keep("c/newer", 100, 1);
        var isFull = new AtomicBoolean();
        var relieved = new Semaphore(0);
        var hangs = new Semaphore(0);
        var responds = new Semaphore(0);
        try (var upkeep = new ReplacedDataUpkeep(
                store,
                share::equals,
                path -> {
                    if (path.startsWith(share)) {
                        hangs.release();
                        responds.acquireUninterruptibly();
                        return Optional.empty();
                    }
                    boolean isKept = Files.exists(older.path());
                    if (!isKept) {
                        relieved.release();
                    }
                    return Optional.of(new FileSystemUsage(isKept && isFull.get() ? 40 : 500, 1000, 500, 1000));
                },
                disk -> DiskAmount.percentOf(disk, 5))) {
            upkeep.wake();
            assertThat(hangs.tryAcquire(30, TimeUnit.SECONDS)).isTrue();

            isFull.set(true);
            upkeep.wake();

            assertThat(relieved.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(newer.path()).exists();
        } finally {
            responds.release();
        }
    }
}
