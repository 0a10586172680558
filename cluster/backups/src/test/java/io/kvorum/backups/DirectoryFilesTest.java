package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.repository.RepositorySetup;
import io.kvorum.backups.repository.UploadLog;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryFilesTest {
    private static final String ID = "a".repeat(64);

    @TempDir
    Path root;

    @TempDir
    Path programs;

    private DirectoryFiles files;

    @BeforeEach
    void open() throws IOException {
        Path restic = Files.createDirectories(programs.resolve("bin")).resolve("restic");
        Files.writeString(restic, "#!/bin/sh\necho $1 >>commands\n");
        assertThat(restic.toFile().setExecutable(true)).isTrue();
        files = new DirectoryFiles(root, List.of(), new BandwidthLimit(0));
    }

    @Test
    void anInterruptedWriteLeavesNothing() throws IOException {
        assertThatThrownBy(() -> files.write("index/" + ID, 2, new ByteArrayInputStream(new byte[1])))
                .isInstanceOf(EOFException.class);

        assertThat(files.list("index")).isEmpty();
        assertThat(root.resolve("partial")).isEmptyDirectory();
    }

    @Test
    void anEarlierBackupIsReadWithoutLaterIndexFilesAndSnapshots() throws IOException {
        var log = new UploadLog(files);
        String later = "b".repeat(64);
        for (String directory : List.of("index/", "snapshots/")) {
            log.recording(1).write(directory + ID, 1, new ByteArrayInputStream(new byte[1]));
            log.recording(2).write(directory + later, 1, new ByteArrayInputStream(new byte[1]));
        }
        log.recording(2).write("index/" + ID, 1, new ByteArrayInputStream(new byte[1]));

        assertThat(log.asOf(1, ID).list("index"))
                .extracting(RepositoryFiles.Entry::name)
                .containsExactly(ID);
        assertThat(log.asOf(1, ID).list("snapshots"))
                .extracting(RepositoryFiles.Entry::name)
                .containsExactly(ID);
        assertThat(log.asOf(2, later).list("index")).hasSize(2);
    }

    @Test
    void anEmptyMountPointIsNotWritten() {
        files = new DirectoryFiles(root, List.of(root.getParent()), new BandwidthLimit(0));

        assertThatThrownBy(() -> write("config")).hasMessageContaining("is not mounted");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aWriteMustLeaveTheReserve() {
        assertThatThrownBy(() -> files.write("config", root.toFile().getUsableSpace(), InputStream.nullInputStream()))
                .hasMessageContaining("too full");
    }

    @Test
    void aLockIsRemovedAfterItWasSeenForHalfAnHour() throws Exception {
        var nanos = new AtomicLong();
        var setup = new RepositorySetup(nanos::get);
        var restic = new Restic(programs, programs, files, "password");
        write("config");
        write("locks/" + ID);
        setup.prepare(restic);
        write("locks/" + "b".repeat(64));
        nanos.set(Duration.ofMinutes(31).toNanos());

        setup.prepare(restic);

        assertThat(files.list("locks")).extracting(RepositoryFiles.Entry::name).containsExactly("b".repeat(64));
    }

    @Test
    void theServerRemovesStaleLocksBecauseNodesMayNot() throws Exception {
        var setup = new RepositorySetup(() -> 0);
        var restic = new Restic(programs, programs, files, "password");
        write("config");
        setup.prepare(restic);
        write("locks/" + ID);

        setup.prepare(restic);

        assertThat(programs.resolve("commands")).hasContent("unlock");
    }

    @Test
    void aRepositoryThatLostItsConfigKeepsItsKeys() throws IOException {
        write("keys/" + ID);
        write("snapshots/" + ID);

        assertThatThrownBy(() -> new RepositorySetup(() -> 0).prepare(new Restic(root, root, files, "password")))
                .hasMessageContaining("has lost its file config");
        assertThat(files.list("keys")).hasSize(1);
    }

    private void write(String name) throws IOException {
        files.write(name, 1, new ByteArrayInputStream(new byte[1]));
    }
}
