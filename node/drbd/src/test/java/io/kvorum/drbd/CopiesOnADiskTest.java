package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.nodestate.replaced.KeptEntry;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the storage of copies without DRBD, with loop devices on a small ext4 file system. Needs root. */
@Tag("slow")
class CopiesOnADiskTest {
    private static final long MIB = 1 << 20;

    @TempDir
    private Path directory;

    private KeptCopies kept;

    @BeforeEach
    void mountADisk() throws IOException {
        assumeTrue(
                shell("truncate -s 256M image; mkfs.ext4 -qm0 -b4096 image; mkdir disk; mount -o loop image disk")
                        .run()
                        .succeeded(),
                "no loop device can be had");
        Path disk = directory.resolve("disk");
        kept = new KeptCopies(
                new ReplacedData(disk, InstantSource.system()), Files.createDirectory(disk.resolve("replicated")));
    }

    @AfterEach
    void unmount() throws IOException {
        if (kept != null) {
            for (CopyDirectory copy : CopyDirectory.in(kept.root())) {
                new BackingFiles(copy.path()).close(BackingStorage.DATA);
            }
            run("umount --lazy disk");
        }
    }

    @Test
    void aCopyIsKeptOnAFullDiskAndThenTakesOnlyTheSpaceOfItsFiles() throws IOException {
        CopyDirectory copy = create("a", 128, 4);
        run("dd if=/dev/zero of=disk/filler bs=64k 2>/dev/null || true");

        keep(copy, "shop/db");
        keep(copy, "shop/db");

        assertThat(copy.path()).doesNotExist();
        assertThat(kept.store().list()).hasSize(1);
        KeptEntry entry = kept.store().list().getFirst();
        assertThat(entry.origin().subject()).isEqualTo("shop/db");
        assertThat(entry.origin().detail(Origin.IMAGE)).isEqualTo("data");
        assertThat(kept.keptBytes("")).isBetween(4 * MIB, 32 * MIB);
        assertThat(run("""
                unshare -m sh -ec 'mount -o loop,ro %s/data mount; cat mount/data/receipt'
                """.formatted(entry.path()))).isEqualTo("4711");
    }

    @Test
    void keptCopiesGiveWayOldestFirstAndOnlyAsFarAsNeeded() throws IOException {
        for (String name : List.of("c", "a", "b")) {
            keep(create(name, 64, 40), "shop/" + name);
        }
        long free = BackingFiles.freeBytes(kept.root());

        kept.makeRoom("", free, "shop/new");
        kept.makeRoom("", 1024 * MIB, "shop/new");
        assertThat(subjects()).containsExactly("shop/c", "shop/a", "shop/b");

        kept.makeRoom("", free + 20 * MIB, "shop/new");
        assertThat(subjects()).containsExactly("shop/a", "shop/b");
    }

    @Test
    void aDeletedVolumeNeverGivesWayToANewVolumeOfItsClaim() throws IOException {
        keep(create("a", 64, 40), "shop/db");
        keep(create("b", 64, 40), "shop/other");

        kept.makeRoom("", BackingFiles.freeBytes(kept.root()) + MIB, "shop/db");
        assertThatThrownBy(() -> kept.makeRoom("", BackingFiles.freeBytes(kept.root()) + MIB, "shop/db"))
                .hasMessageContaining("the claim's deleted volume is kept");

        assertThat(subjects()).containsExactly("shop/db");
    }

    @Test
    void anErasedCopyLeavesNothing() throws IOException {
        CopyDirectory copy = create("a", 32, 0);

        kept.erase(copy, new BackingFiles(copy.path()), new Grounds.Command("a test"));

        assertThat(kept.root()).isEmptyDirectory();
    }

    @Test
    void onlyAFileSystemThatHasBeenMountedIsProtectedFromFormatting() throws IOException {
        run("truncate -s 32M blank unused; mkfs.ext4 -q unused");
        Path used = create("a", 32, 0).path().resolve(BackingStorage.DATA);

        assertThat(VolumeFileSystem.hasBeenMounted(directory.resolve("blank"))).isFalse();
        assertThat(VolumeFileSystem.hasBeenMounted(directory.resolve("unused"))).isFalse();
        assertThat(VolumeFileSystem.hasBeenMounted(used)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"oflag=direct", "conv=fsync"})
    void aWriteThatTheDiskDoesNotCompleteIsDetected(String mode) throws IOException {
        List<Path> devices = List.of(new BackingFiles(create("a", 32, 0).path()).open(BackingStorage.DATA));
        assertThat(HungDisk.responds(devices, Duration.ofSeconds(10))).isTrue();
        CompletableFuture<String> write;

        run("fsfreeze --freeze disk");
        try {
            write = CompletableFuture.supplyAsync(
                    () -> run("dd if=/dev/zero of=%s bs=4k count=1 %s".formatted(devices.getFirst(), mode)));
            while (HungDisk.responds(devices, Duration.ofMillis(500))) {
                assertThat(write).isNotDone();
            }
        } finally {
            run("fsfreeze --unfreeze disk");
        }

        write.join();
        assertThat(HungDisk.responds(devices, Duration.ofSeconds(10))).isTrue();
    }

    /** Creates a copy whose loop device is still attached, with a receipt and a file of this size. */
    private CopyDirectory create(String id, int sizeMebibytes, int fileMebibytes) throws IOException {
        var copy = new CopyDirectory(kept.root(), "pvc-" + id, id.repeat(16));
        var files = new BackingFiles(Files.createDirectory(copy.path()));
        files.allocate(BackingStorage.DATA, sizeMebibytes * MIB);
        files.allocate(BackingStorage.METADATA, 2 * MIB);
        run("""
                mkfs.ext4 -qF -m0 -b4096 -Tdefault -E nodiscard,lazy_itable_init=1,lazy_journal_init=1 %1$s
                mkdir -p mount
                unshare -m sh -ec 'mount -o noinit_itable %1$s mount; mkdir mount/data; echo 4711 >mount/data/receipt
                  head -c %2$sM /dev/urandom >mount/data/file; umount mount'
                """.formatted(files.open(BackingStorage.DATA), fileMebibytes));
        return copy;
    }

    private void keep(CopyDirectory copy, String claim) throws IOException {
        String description = """
                {"metadata": {"name": "pv"}, "spec": {"claimRef": {"namespace": "%s", "name": "%s"}}}""".formatted((Object[]) claim.split("/", -1));
        kept.keep(copy, new BackingFiles(copy.path()), new CopyOrigin(copy.volume(), description).ofCopy(true));
    }

    private List<String> subjects() throws IOException {
        return kept.store().list().stream()
                .map(entry -> entry.origin().subject())
                .toList();
    }

    private String run(String script) {
        return shell(script).runOrThrow().strip();
    }

    private Command shell(String script) {
        return Command.of(Duration.ofMinutes(1), "sh", "-ec", script).inDirectory(directory);
    }
}
