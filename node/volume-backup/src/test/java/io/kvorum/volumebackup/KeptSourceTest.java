package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.kubelet.volume.LocalPathDirectories;
import io.kvorum.kubelet.volume.LocalPathDirectory;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the kept image of a replicated volume through a loop device. Needs root. */
@Tag("slow")
class KeptSourceTest {
    private static final String LIST = "find . -printf '%p %y %m %U:%G %n %l %T@\\n' | sort";

    @TempDir
    private Path directory;

    @Test
    void anImageWithAnUnreplayedJournalIsRestoredExactlyAlsoAfterAnInterruption() throws Exception {
        KeptSource source = keep("""
                mkdir -m 2770 data; cd data
                echo 4711 >receipt; ln receipt .same; ln -s /absent link; mkfifo pipe; truncate -s 1G sparse
                chown -R 999:998 .; chmod 2770 .
                %s >../../expected
                """.formatted(LIST));
        StagedVolume staged = stage(source);

        source.copyTo(staged, () -> {});
        Files.writeString(staged.data().resolve("receipt"), "4");
        source.copyTo(staged, () -> {});
        staged.markComplete();
        staged.publish();

        assertThat(staged.volume().resolve("receipt")).hasContent("4711");
        assertThat(shell("cd volume/data; " + LIST).runOrThrow())
                .isEqualToIgnoringWhitespace(Files.readString(directory.resolve("expected")));
        assertThat(shell("stat -c %b volume/data/sparse").runOrThrow().strip()).isEqualTo("0");
        assertThat(source.entry().path().resolve("data")).isRegularFile();
    }

    @Test
    void anImageWithoutThePodsDirectoryIsRejected() throws Exception {
        KeptSource source = keep("true");
        StagedVolume staged = stage(source);

        assertThatThrownBy(() -> source.copyTo(staged, () -> {})).hasMessageContaining("failed to copy");
    }

    /** Keeps an image that was copied while it was mounted, like that of an owner that has lost power. */
    private KeptSource keep(String fill) throws IOException {
        assumeTrue(
                shell(
                                "truncate -s 32M image; mkfs.ext4 -q -b4096 image; mkdir mount copy; unshare -m mount -o loop image mount")
                        .run()
                        .succeeded(),
                "no loop device can be had");
        Files.writeString(directory.resolve("fill"), fill);
        shell(
                        "unshare -m sh -ec 'mount -o loop image mount; cd mount; sh -e ../fill; sync -f .; cp ../image ../copy/data'")
                .runOrThrow();
        var store = new ReplacedData(directory, InstantSource.system());
        Origin origin = Origin.of(Origin.Kind.REPLICATED_COPY, "shop/db").with(Origin.IMAGE, "data");
        Path entry = store.keep(directory.resolve("copy"), directory.resolve("replicated"), origin, "1")
                .orElseThrow()
                .path();
        return KeptSource.find(store, entry.toString());
    }

    private StagedVolume stage(KeptSource source) throws IOException {
        StagedVolume staged = StagedVolume.of(
                directory.resolve("volume/data"),
                new UUID(0, 1).toString(),
                source.entry().path().toString());
        LocalPathDirectories.make(new LocalPathDirectory(staged.target(), staged.data()), 0);
        return staged;
    }

    private Command shell(String script) {
        return Command.of(Duration.ofMinutes(1), "sh", "-ec", script).inDirectory(directory);
    }
}
