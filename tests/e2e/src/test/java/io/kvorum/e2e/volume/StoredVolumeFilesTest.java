package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the copies of a volume that an earlier release wrote, without DRBD. The README in {@code stored-data} describes the sample. */
class StoredVolumeFilesTest {
    static final Path SAMPLE = Lab.repository().resolve("node/drbd/src/test/resources/io/kvorum/drbd/volume-1.0.0.zip");

    @TempDir
    private Path directory;

    /** The last bit of the data generation marks the primary. */
    @ParameterizedTest
    @CsvSource({"h2, 98E8E9FB6E0690F9", "h3, 98E8E9FB6E0690F8"})
    void bundledDrbdmetaReadsACurrentCopyWithAnIntactFileSystem(String node, String generation) {
        assumeTrue(Shell.has("debugfs"), "e2fsprogs is not installed");
        String drbdmeta =
                Distribution.DIRECTORY.resolve("programs/bin/drbdmeta") + " --force - v08 metadata flex-external ";
        run("unzip -qj %s '%s/*'".formatted(SAMPLE, node));

        run(drbdmeta + "apply-al");

        assertThat(run(drbdmeta + "get-gi")).startsWith(generation + ":");
        assertThat(run(drbdmeta + "dstate")).startsWith("Consistent");
        assertThat(run(drbdmeta + "dump-md")).contains("la-size-sect 65536;");
        run("e2fsck -fn data");
        assertThat(run("debugfs -R 'cat /data/receipt' data")).isEqualTo("4711\n");
        assertThat(run("debugfs -R 'cat /data/ledger' data")).isEqualTo(run("seq 20000"));
    }

    /** A node reads the blocks that a verification has marked from this bitmap. */
    @Test
    void theBitmapFollowsTheActivityLogWithTheLeastSignificantBitFirst() {
        String drbdmeta =
                Distribution.DIRECTORY.resolve("programs/bin/drbdmeta") + " --force - v08 metadata flex-external ";
        run("unzip -qj %s 'h3/*'".formatted(SAMPLE));

        run("printf '\\002' | dd of=metadata bs=1 seek=36865 conv=notrunc");

        assertThat(run(drbdmeta + "apply-al; " + drbdmeta + "dump-md"))
                .containsPattern("at 0kB\\s+0x0000000000000200;")
                .contains("bits-set 1;");
    }

    private String run(String script) {
        return new Shell()
                .run(Duration.ofMinutes(1), List.of("sh", "-ec", "cd \"$0\"; " + script, directory.toString()))
                .expectSuccess();
    }
}
