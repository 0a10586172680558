package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CommandTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private static Command shell(Duration deadline, String script) {
        return Command.of(deadline, "sh", "-c", script);
    }

    private static void end(String pid) {
        ProcessHandle.of(Long.parseLong(pid.strip())).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void aCommandDoesNotWaitForItsBackgroundChildren() {
        Command.Outcome outcome =
                shell(LONG, "sleep 300 & echo $!; sleep 1; echo started >&2").run();

        end(outcome.output());
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.output()).matches("[0-9]+\n");
        assertThat(outcome.errors()).isEqualTo("started\n");
    }

    @Test
    void aCommandThatTimesOutIsKilledWithItsChildren(@TempDir Path directory) throws IOException {
        Path pid = directory.resolve("pid");
        Command slow = shell(Duration.ofSeconds(2), "sleep 300 & echo $! >" + pid + "; sleep 300");

        assertThatThrownBy(slow::run).isInstanceOf(CommandFailed.class).hasMessageContaining("longer than 2 s");

        String started = Files.readString(pid).strip();
        shell(Duration.ofSeconds(20), "while readlink /proc/%s/exe; do sleep 0.1; done".formatted(started))
                .runOrThrow();
    }

    @Test
    void outputIsCompleteWhileNoVirtualThreadCanRun() {
        var isBusy = new AtomicBoolean(true);
        for (int i = 0; i < 1000; i++) {
            Thread.startVirtualThread(() -> {
                while (isBusy.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        try {
            assertThat(shell(LONG, "echo result; echo warning >&2").run())
                    .isEqualTo(new Command.Outcome(0, "result\n", "warning\n"));
        } finally {
            isBusy.set(false);
        }
    }

    @Test
    void endlessOutputDoesNotPreventTheTimeout() {
        assertThatThrownBy(Command.of(Duration.ofSeconds(1), "yes")::run).hasMessageContaining("longer than 1 s");
    }

    @Test
    void aKilledCommandCanBeAwaited(@TempDir Path directory) throws IOException {
        Path pid = directory.resolve("pid");
        Command slow = shell(Duration.ofSeconds(2), "echo $$ >" + pid + "; exec sleep 300");
        CommandFailed failure = catchThrowableOfType(CommandFailed.class, slow::run);

        failure.awaitEnd();

        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
                .isEmpty();
    }

    @Test
    void inputAndLargeOutputArePassedThrough() {
        String input = "0123456789".repeat(100_000);

        Command.Outcome outcome = new Command(List.of("cat"), input, LONG).run();

        assertThat(outcome.output()).isEqualTo(input);
    }
}
