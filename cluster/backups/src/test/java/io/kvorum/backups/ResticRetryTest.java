package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticCommand;
import io.kvorum.restic.ResticFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResticRetryTest {
    @ParameterizedTest
    @CsvSource({"2, true, backup backup", "2, false, backup", "1, true, backup", "11, false, backup unlock backup"})
    void onlyALockOrAnExpectedCrashIsRetried(
            int exitCode, boolean retriesCrash, String commands, @TempDir Path directory) throws IOException {
        Path program = Files.createDirectories(directory.resolve("bin")).resolve("restic");
        Files.writeString(program, "#!/bin/sh\necho $1 >>commands\n[ $1 = unlock ] || exit " + exitCode);
        assertThat(program.toFile().setExecutable(true)).isTrue();
        var files = new DirectoryFiles(directory, List.of(), new BandwidthLimit(0));
        ResticCommand backup = new Restic(directory, directory, files, "password").command("backup");

        assertThatThrownBy((retriesCrash ? backup.retryingCrash() : backup)::run)
                .isInstanceOf(ResticFailed.class);
        assertThat(Files.readAllLines(directory.resolve("commands"))).containsExactly(commands.split(" "));
    }

    @Test
    void messagesAndErrorsOfTheFailedRunAreReported(@TempDir Path directory) throws IOException {
        Path program = Files.createDirectories(directory.resolve("bin")).resolve("restic");
        Files.writeString(program, """
                #!/bin/sh
                printf 'text\\n{broken\\n{"seen": "%s %s %s"}\\n' "$(cat)" "$RESTIC_PASSWORD" "${HOME:-unset}"
                printf '{"error": {"message": "bad pack"}}\\nFatal: stopped\\n' >&2
                exit 1
                """);
        assertThat(program.toFile().setExecutable(true)).isTrue();
        var files = new DirectoryFiles(directory, List.of(), new BandwidthLimit(0));
        List<String> seen = new ArrayList<>();
        ResticCommand check = new Restic(directory, directory, files, "password")
                .command("check")
                .withInput("key")
                .onMessage(message -> seen.add(message.path("seen").asString()));

        assertThatThrownBy(check::run).hasMessage("restic check failed with exit code 1: bad pack Fatal: stopped");
        assertThat(seen).containsExactly("key password unset");
    }
}
