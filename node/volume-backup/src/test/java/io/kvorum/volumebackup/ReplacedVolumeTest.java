package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a small file system as the node's disk. Needs root. */
@Tag("slow")
class ReplacedVolumeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"256M, node/storage", "32M, mounts/17000"})
    void theFilesOfAReplicatedVolumeStayInItIfTheNodeLacksTheSpace(String diskSize, String root) throws Exception {
        assumeTrue(
                run("truncate -s %s image; mkfs.ext4 -q image; mkdir node; mount -o loop image node"
                        .formatted(diskSize)),
                "no loop device can be had");
        try {
            Path volume = directory.resolve("mounts/17000");
            Path previous = Files.createDirectories(volume.resolve("previous"));
            Files.writeString(previous.resolve("receipt"), "4711");
            var store = new ReplacedData(directory.resolve("node"), InstantSource.system());

            new ReplacedVolume(directory.resolve("node/storage"), directory.resolve("mounts"), store)
                    .keep(previous, volume, Origin.of(Origin.Kind.REPLACED_VOLUME, "shop/db"), "1");

            assertThat(store.list()).singleElement().satisfies(entry -> {
                assertThat(entry.path()).startsWith(directory.resolve(root));
                assertThat(entry.path().resolve("receipt")).hasContent("4711");
            });
        } finally {
            assertThat(run("umount --lazy node")).isTrue();
        }
    }

    private boolean run(String script) {
        return Command.of(Duration.ofMinutes(1), "sh", "-ec", script)
                .inDirectory(directory)
                .run()
                .succeeded();
    }
}
